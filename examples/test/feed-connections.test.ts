// Checks that the printed feeds show whatever a connection per tab would, when that connection
// finishes, goes silent or is refused.
import type { ServerResponse } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { chromium, type Page } from 'playwright-core';
import { afterAll, describe, expect, it } from 'vitest';
import { startNginx } from '../../test-support/brokers/nginx.mjs';
import { headlessOptions } from '../../test-support/browsers/chromium-options.mjs';
import { PATIENTLY } from '../common/tabs.ts';
import {
  ANSWER,
  ENDLESS_RECIPES,
  FINITE_SSE,
  inReact,
  ORDERS,
  SSE,
  withInterceptor,
} from './feed-recipes.ts';
import { ANSWER_LENGTH } from './feed-servers.ts';
import { deployRecipe, expectLog, expectShown, LEADERS, RecipeRun } from './recipe-run.ts';

/** Any new listener gets a silent connection replaced after 25 s, which must not pass a test. */
const PROMPTLY = { timeout: 20_000 };

const browser = await chromium.launch(headlessOptions());
afterAll(() => browser.close());

describe.each([FINITE_SSE, ANSWER])('$name', (recipe) => {
  it.for(LEADERS)('H21l: finishes during an outage, while a %s leads', async (leader, test) => {
    const run = await RecipeRun.start(recipe, { browser, test, leader });
    const { server } = run;
    const pages = await run.open(2);
    server.post(ANSWER_LENGTH / 2);
    await expectShown(pages, server);

    await server.stop();
    server.post(ANSWER_LENGTH / 2);
    server.start();
    await expectShown(pages, server);
    await expectLog(pages, ['end']);

    pages.push(...(await run.open(1)));
    await expectShown(pages, server);
    await expectLog(pages, ['end']);
  });

  it('H21l: has finished before the only tab connects', async (test) => {
    const run = await RecipeRun.start(recipe, { browser, test });
    run.server.post(ANSWER_LENGTH);

    const [page] = await run.open(1);
    await page.evaluate('void resource.subscribe(() => {})');
    await expectShown([page], run.server);
    await expectLog([page], ['end']);
    await expect
      .poll(() => page.evaluate('resource.getSnapshot().status'), PATIENTLY)
      .toBe('ready');

    // A listener that already has the last event learns of the end too.
    await page.evaluate(`void resource.listen((event) => log.push(event), {
      onGap: () => ${ANSWER_LENGTH},
      onEnd: () => log.push('end'),
    })`);
    await expectLog([page], ['end', 'end']);
  });
});

it('H21l: event-source finishes at a done event, without an error on the way', async (test) => {
  const withDone = withInterceptor(FINITE_SSE, ({ headers }, response) => {
    const replay = headers['last-event-id'] === '0' ? 'id: 1\ndata: 1\n\n' : '';
    response.writeHead(200, { 'content-type': 'text/event-stream' });
    response.end(`${replay}event: done\ndata:\n\n`);
  });
  const listen = `${FINITE_SSE.listen}
    resource.subscribe(({ error }) => error && log.push(error.message));`;
  const run = await RecipeRun.start({ ...withDone, listen }, { browser, test });

  const [page] = await run.open(1);
  await expectLog([page], ['end']);
  expect(await page.textContent('pre')).toBe('1\n');
});

describe.each(LEADERS)('while a %s leads', (leader) => {
  const remedies = [
    { name: 'reloading a follower', apply: (page: Page) => page.reload() },
    {
      name: 'coming back online',
      async apply(page: Page) {
        await page.context().setOffline(true);
        await page.context().setOffline(false);
      },
    },
  ];

  it.for(remedies)('H21m: $name replaces a silent socket', async ({ apply }, test) => {
    const run = await RecipeRun.start(ORDERS, { browser, test, leader });
    const { server } = run;
    const [first] = await run.open(1);
    await expect.poll(() => server.connections, PATIENTLY).toBe(1);
    const [follower] = await run.open(1);
    // The first order may come in a snapshot. The second shows that both tabs use the socket.
    for (let count = 0; count < 2; count += 1) {
      server.post();
      await expectShown([first, follower], server);
    }

    server.silenceConnections();
    server.post();
    await apply(follower);
    await expectShown([first, follower], server, PROMPTLY);

    server.post();
    await expectShown([first, follower], server);
    await run.expectLeader(first);
  });

  it('H10a, H10b: a 401 is logged, and a login in a new page resumes every tab', async (test) => {
    const run = await RecipeRun.start(SSE, { browser, test, leader });
    const { server } = run;
    const older = await run.open(2);
    server.post();
    await expectShown(older, server);

    server.room.expireToken();
    await server.dropConnections();
    server.post();
    await expectLog(older, [expect.stringContaining('401')]);

    await run.context.request.post(`${server.url}api/login`);
    const newer = await run.open(1);
    await expectShown([...older, ...newer], server);
    server.post();
    await expectShown([...older, ...newer], server);
    await expectLog(older, [expect.stringContaining('401')]);
    await expectLog(newer, []);
  });
});

it.for(ENDLESS_RECIPES)(
  'H21g: $name has one connection for six quiet listeners',
  async (recipe, test) => {
    const run = await RecipeRun.start(recipe, { browser, test });
    const { server } = run;
    const pages: Page[] = [];
    server.post();

    // Other users' events give each snapshot a cursor that no event of this feed has.
    for (let index = 0; index < 6; index += 1) {
      server.room.post(`other ${index}`, { topic: 'other', text: '' });
      if (index % 3 === 0) pages.push(...(await run.open(1)));
      else await pages.at(-1)?.evaluate('listen()');
      await expectShown(pages, server);
    }

    // An extra connection would open 100 ms after its snapshot, and stay until the next event.
    await sleep(500);
    await expect.poll(() => server.connections, PROMPTLY).toBe(1);
    server.post();
    await expectShown(pages, server);
  },
);

it("the next user cannot read the guide's answer through a tab that was left open", async (test) => {
  let refusals = 0;
  const recipe = withInterceptor(ANSWER, ({ url = '' }, response, next) => {
    if (url.includes('user=bob')) response.writeHead(403).end(() => (refusals += 1));
    else next();
  });
  const run = await RecipeRun.start(recipe, { browser, test });
  run.server.post();
  await expectShown(await run.open(1), run.server);

  await run.context.addInitScript("globalThis.userId = 'bob'");
  const [bob] = await run.open(1);
  await expect.poll(() => refusals, PATIENTLY).toBeGreaterThan(0);
  expect(await bob.textContent('pre')).toBe('');
});

describe("the guide's components in StrictMode", () => {
  it('H21l: <Answer> shows each token once and finishes, also if it mounts late', async (test) => {
    const run = await RecipeRun.start(inReact(ANSWER, 'Answer', 'user="ada" id="a1"'), {
      browser,
      test,
    });
    const { server } = run;
    const pages = await run.open(2);
    const expectDone = (page: Page, count: number) =>
      expect.poll(() => page.locator('[aria-busy=false]').count(), PATIENTLY).toBe(count);

    server.post(ANSWER_LENGTH - 1);
    await expectShown(pages, server);
    for (const page of pages) await expectDone(page, 0);

    server.post();
    for (const page of pages) await expectDone(page, 1);

    await pages[0].evaluate('listen()');
    await expectDone(pages[0], 2);
    await expectShown(pages, server);
    await expectLog(pages, []);
  });

  it('<Orders> says that a snapshot is loading or has failed, and recovers', async (test) => {
    const held: { response: ServerResponse; next: () => void }[] = [];
    const component = inReact(ORDERS, 'Orders', 'user="ada"');
    const recipe = withInterceptor(component, (_, response, next) => held.push({ response, next }));
    const run = await RecipeRun.start(recipe, { browser, test });
    const { server } = run;
    const [page] = await run.open(1);

    async function failAndRecover() {
      await page.getByText('Loading…').waitFor();
      await expect.poll(() => held.length, PATIENTLY).toBe(1);
      held.shift()?.response.writeHead(503).end();

      await page.getByText('Cannot load your orders').waitFor();
      await expect.poll(() => held.length, PATIENTLY).toBe(1);
      held.shift()?.next();
      server.post();
      await expectShown([page], server);
    }
    await failAndRecover();

    await server.stop();
    server.post();
    server.room.expireCursors();
    server.start();
    await failAndRecover();
  });
});

it("event-source works from another origin, behind nginx's defaults", async (test) => {
  const withCors = withInterceptor(SSE, ({ method }, response, next) => {
    response.setHeader('access-control-allow-origin', '*');
    response.setHeader('access-control-allow-headers', 'Last-Event-ID');
    if (method === 'OPTIONS') response.end();
    else next();
  });
  const api = await deployRecipe(withCors, test);
  const proxy = await startNginx(`server { location / { proxy_pass ${api.url}; } }`);
  test.onTestFinished(proxy.close);

  const listen = `
    const { fetch } = globalThis;
    globalThis.fetch = (path, init) =>
      fetch(Object.assign(new URL(path, location.href), { port: ${proxy.port} }), init);
    ${SSE.listen}`;
  const run = await RecipeRun.start({ ...SSE, listen }, { browser, test });
  const pages = await run.open(1);
  await expect.poll(() => api.connections, PATIENTLY).toBe(1);

  api.post();
  await expectShown(pages, api);
  expect(api.snapshots).toBe(1);
});
