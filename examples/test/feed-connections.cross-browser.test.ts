// Browsers differ in when they report a response's end, and in what they do with a page that the
// user has left.
import { afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { TestBrowser } from '../../test-support/browsers/browser.ts';
import * as chromium from '../../test-support/browsers/chromium.ts';
import * as firefox from '../../test-support/browsers/firefox.ts';
import type { Deployment } from './deployment.ts';
import { ANSWER, FROM_START, SSE } from './feed-recipes.ts';
import { ANSWER_LENGTH, serveReplays } from './feed-servers.ts';
import { deployRecipe, expectLog, expectShown } from './recipe-run.ts';

/** Whether the page has returned from the back/forward cache. */
declare const isRestored: boolean;

describe.runIf(process.platform === 'linux').each([
  { name: 'Chromium', launch: chromium.launch },
  { name: 'Firefox', launch: firefox.launch },
])('the printed feeds in $name', ({ name, launch }) => {
  let browser: TestBrowser;

  beforeAll(async () => {
    browser = await launch();
    return () => browser.close();
  });

  afterEach(() => browser.closeTabs());

  /** Opens a tab, and waits until it gets events. The first such tab leads. */
  async function open(server: Deployment) {
    const tab = await browser.open(server.url);
    for (let count = 0; count < 2; count += 1) {
      server.post();
      await expectShown([tab], server);
    }
    return tab;
  }

  it('H21j: every tab keeps up with a server that ends each response', async (test) => {
    const recipe = { ...SSE, listen: FROM_START, createBackend: serveReplays };
    const server = await deployRecipe(recipe, test);
    server.post(5);
    const tabs = [await browser.open(server.url), await browser.open(server.url)];

    for (let count = 0; count < 4; count += 1) {
      server.post(5);
      await expectShown(tabs, server);
    }
    await expectLog(tabs, []);
  });

  // Firefox does not keep these pages in its back/forward cache (B2).
  if (name !== 'Chromium') return;

  it('H21l: an answer finishes while its leader is in the back/forward cache', async (test) => {
    const server = await deployRecipe(ANSWER, test);
    const [leader, follower] = [await open(server), await open(server)];

    await leader.navigate(`${server.url}?away`);
    server.post(ANSWER_LENGTH - server.posted.length);
    await expectLog([follower], ['end']);

    await leader.back();
    await expectShown([leader, follower], server);
    await expectLog([leader, follower], ['end']);
    expect(await leader.evaluate(() => isRestored)).toBe(true);
  });

  it('H10b: a stopped page resumes from the cache after a login in a new page', async (test) => {
    const server = await deployRecipe(SSE, test);
    const [leader, follower] = [await open(server), await open(server)];
    server.room.expireToken();
    await server.dropConnections();
    server.post();
    await expectLog([leader, follower], [expect.stringContaining('401')]);

    await leader.navigate(`${server.url}?away`);
    await leader.evaluate(async () => void (await fetch('/api/login')));
    const newer = await open(server);

    await leader.back();
    server.post();
    await expectShown([leader, follower, newer], server);
    expect(await leader.evaluate(() => isRestored)).toBe(true);
  });
});
