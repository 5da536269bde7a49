import type { Page } from 'playwright-core';
import { expect, onTestFinished, test } from 'vitest';
import {
  ChromiumFixture,
  EVENTUALLY,
  setUpSignaling,
} from '../../../../test-support/browsers/chromium-fixture.ts';
import { openSite } from '../../../../test-support/site.ts';
import { readSnippet } from '../../../../test-support/snippet.mjs';
import { bundleSnippet, jobAmongDevices, readme } from './readme-snippets.ts';

const signalingUrl = setUpSignaling();

const bundle = (snippet: string) => bundleSnippet(snippet, signalingUrl());

async function launch(): Promise<ChromiumFixture> {
  const site = await openSite(new URL('readme-app.ts', import.meta.url));
  onTestFinished(() => site.close());
  const browser = await ChromiumFixture.launch(site.origin, 'app');
  onTestFinished(() => browser.close());
  return browser;
}

const workOn = (page: Page) => page.evaluate<string[]>('app.work');

const JOB = readme('leadership.lead(').replace('sleep(30_000)', 'sleep(500)');
/** What each page's first check throws, which is reported as uncaught (J11). */
const FIRST_ERROR = 'Cannot check mail';
const PLACES = [
  { where: 'tabs', snippet: JOB, open: (browser: ChromiumFixture) => browser.open() },
  {
    where: 'devices',
    snippet: jobAmongDevices(JOB),
    open: (browser: ChromiumFixture, link?: string) => browser.open(link, crypto.randomUUID()),
  },
];

async function startThree({ snippet, open }: (typeof PLACES)[number]) {
  const browser = await launch();
  const content = await bundle(snippet + READY);
  const pages: Page[] = [];
  for (let count = 0; count < 3; count += 1) {
    const page = await open(browser, pages[0]?.url());
    await importFromApp(page, content);
    await page.waitForFunction('app.hasStarted && app.hasLeader');
    pages.push(page);
  }
  return { browser, pages };
}

test.each(PLACES)(
  "J1: the README's job runs on one of three $where, through an error, a crash and a close",
  async (place) => {
    const { browser, pages } = await startThree(place);

    for (const end of [(tab: Page) => browser.crash(tab), (tab: Page) => tab.close(), null]) {
      // Each page's first check fails. Only that and the next check count.
      const checks = async () =>
        (await Promise.all(pages.map(workOn))).flatMap((work) => work.slice(0, 2));
      await expect.poll(checks, EVENTUALLY).toEqual(['failed', 'checked']);
      const index = (await Promise.all(pages.map(workOn))).findIndex((work) => work.length > 0);
      for (const leader of pages.splice(index, 1)) await end?.(leader);
    }
    expect(browser.pageErrors).toEqual(Array(3).fill(FIRST_ERROR));
  },
  120_000,
);

test.each(PLACES)(
  "J1b: the README's job leaves the one of three $where whose requests are refused",
  async (place) => {
    const { pages } = await startThree(place);
    const [leader, ...others] = pages as [Page, ...Page[]];
    await expect.poll(() => workOn(leader), EVENTUALLY).toContain('checked');

    await leader.evaluate('app.isLoggedOut = true');
    const workOfOthers = async () => (await Promise.all(others.map(workOn))).flat();
    await expect.poll(workOfOthers, EVENTUALLY).toContain('checked');

    const logged = (await leader.consoleMessages()).map((message) => message.text());
    expect(logged.join()).toContain('Cannot check mail');
  },
  120_000,
);

test("W6c: two users who open the README's block for devices each run their own job", async () => {
  const browser = await launch();
  const content = await bundle(jobAmongDevices(JOB));
  for (const user of [await browser.openDevice(), await browser.openDevice()]) {
    await importFromApp(user, content);
    await expect.poll(() => workOn(user), EVENTUALLY).toContain('checked');
  }
  expect(browser.pageErrors).toEqual([FIRST_ERROR, FIRST_ERROR]);
});

/** Lets the test open each page after the previous one has found its leader. */
const READY = 'void leadership.waitForLeader().then(() => (app.hasLeader = true));';

/** Runs an entry module that imports `code`, and then sets `app.hasStarted`. */
async function importFromApp(page: Page, code: string): Promise<void> {
  const url = await page.evaluate(
    (text) => URL.createObjectURL(new Blob([text], { type: 'text/javascript' })),
    code,
  );
  await page.addScriptTag({ content: `import '${url}'; app.hasStarted = true;`, type: 'module' });
}

test("the introduction's clock runs in one tab, and then in the next", async () => {
  const browser = await launch();
  const content = await bundle(readSnippet('docs/guide/introduction.md', 'leadership.lead('));
  const [first, second] = [await browser.open(), await browser.open()];

  await importFromApp(first, content);
  await expect.poll(() => first.textContent('body'), EVENTUALLY).toContain('Leader at');
  await importFromApp(second, content);
  await second.waitForFunction('app.hasStarted');
  expect(await second.textContent('body')).not.toContain('Leader at');

  await first.close();
  await expect.poll(() => second.textContent('body'), EVENTUALLY).toContain('Leader at');
  expect(browser.pageErrors).toEqual([]);
});

test("the guide's room shows a placeholder, says why it waits, and then clears that", async () => {
  const browser = await launch();
  const guide = (marker: string) => readSnippet('docs/guide/rooms.md', marker);
  const content = await bundle(`
    document.body.innerHTML = ${JSON.stringify(guide('<!-- index.html'))};
    app.placeholder = hint.textContent;
    ${guide('// room.ts')}
    ${guide('// main.ts').replace(/^import .*/m, '')}
    app.room = room;`);
  const viewOf = (page: Page) =>
    expect.poll(() => page.evaluate('[hint.textContent, app.room?.status]'), EVENTUALLY);
  const host = await browser.openDevice();
  await host.addScriptTag({ content, type: 'module' });
  await viewOf(host).toEqual(['', 'connected']);
  await host.evaluate("document.querySelector('button').onclick()");

  // A paused page keeps its socket open, so signaling still lists it.
  const guest = await browser.open(host.url(), 'guest');
  const session = await host.context().newCDPSession(host);
  await session.send('Debugger.enable');
  await session.send('Debugger.pause');
  await guest.addScriptTag({ content, type: 'module' });
  await viewOf(guest).toEqual(['Waiting for the others…', undefined]);
  expect(await guest.evaluate('app.placeholder')).toBe('Joining…');

  await session.send('Debugger.disable');
  await viewOf(guest).toEqual(['', 'connected']);

  // With a saved copy, `onProgress` still runs after `joinRoom()` has resolved.
  await guest.reload();
  await guest.addScriptTag({ content, type: 'module' });
  await viewOf(guest).toEqual(['', 'connected']);
}, 120_000);

test("the README's room is private to its link, and keeps its seat through a close and a reload", async () => {
  const browser = await launch();
  const content = `${await bundle(readme('joinRoom('))}
    const purchase = document.onclick();
    await null;
    app.immediate = app.rendered.at(-1);
    await purchase;
    if (app.work.length === 0) app.work.push('bought');
    app.room = room;`;
  const rendered = (device: Page) => device.evaluate('app.rendered.at(-1)');
  const host = await browser.openDevice();
  await host.addScriptTag({ content, type: 'module' });
  await expect.poll(() => workOn(host), EVENTUALLY).toEqual(['bought']);
  const seats = await rendered(host);
  expect(seats).toEqual({ sold: { A1: expect.any(String) } });
  expect(await host.evaluate('app.immediate')).toEqual(seats);
  for (const rollback of ['{ calls: [{}, {}] }', '{ calls: [], isTruncated: true }'])
    await host.evaluate(
      `app.room.dispatchEvent(Object.assign(new Event('rollback'), ${rollback}))`,
    );
  const notice = expect.stringContaining('Check your seats');
  expect(await workOn(host)).toEqual(['bought', notice, notice]);

  const expectTaken = async (device: Page) => {
    await device.addScriptTag({ content, type: 'module' });
    await expect.poll(() => workOn(device), EVENTUALLY).toEqual(['Seat taken']);
    expect(browser.pageErrors).toEqual([]);
    expect(await rendered(device)).toEqual(seats);
  };
  const invitation = host.url();
  await host.evaluate("location.hash = 'faq'");
  await expect.poll(() => host.evaluate('location.href'), EVENTUALLY).toBe(invitation);
  expect(await rendered(host)).toEqual(seats);
  // R40g: the app's router redirects a guest before the page has read its link.
  const redirected = await browser.openDevice();
  await redirected.goto('about:blank');
  await browser.load(redirected, invitation);
  await redirected.evaluate("history.replaceState(null, '', location.pathname + '?language=en')");
  await expectTaken(redirected);
  await redirected.close();

  const guest = await browser.openDevice();
  await browser.load(guest, invitation.slice(0, -5));
  await guest.addScriptTag({ content, type: 'module' });
  await expect
    .poll(() => browser.pageErrors, EVENTUALLY)
    .toEqual([expect.stringContaining('link was truncated')]);
  browser.pageErrors.length = 0;
  await Promise.all([
    guest.waitForEvent('load'),
    guest.evaluate(`location.href = '${invitation}'`),
  ]);
  await expectTaken(guest);

  const stranger = await browser.openDevice();
  await stranger.addScriptTag({ content, type: 'module' });
  await expect.poll(() => workOn(stranger), EVENTUALLY).toEqual(['bought']);
  expect(await rendered(stranger)).not.toEqual(seats);

  await host.close();
  await guest.reload();
  await expectTaken(guest);
}, 120_000);
