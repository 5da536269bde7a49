// The demo as the published site has it: static files under a base path, and no server behind them.
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { Script } from 'node:vm';
import { test as base, expect, type FrameLocator, type Page } from '@playwright/test';
import { expectAccessible } from '../../demo/e2e/accessibility.ts';
import { Tab } from '../../demo/e2e/tab.ts';
import { DiskProfiles } from '../../test-support/browsers/disk-profiles.ts';
import { BASE, outDir, servePreview } from '../tools/preview.mjs';

const PAGES = ['index', 'election', 'picture', 'board', 'poker', 'editor', 'database'];

const test = base.extend<{ expectedErrors: RegExp | undefined; isOnDisk: boolean }>({
  expectedErrors: [undefined, { option: true }],
  isOnDisk: [false, { option: true }],

  // The server keeps the record, because Playwright does not see the requests of a SharedWorker.
  context: async ({ browser, launchOptions, expectedErrors, isOnDisk }, use) => {
    const problems: string[] = [];
    const server = await servePreview();
    server.httpServer.on('upgrade', ({ url }) => problems.push(`a WebSocket for ${url}`));
    server.httpServer.prependListener('request', ({ url = '' }, response) => {
      response.on('finish', () => {
        if (!url.startsWith(BASE) || response.statusCode >= 400) problems.push(`no file at ${url}`);
      });
    });

    const profiles = isOnDisk ? new DiskProfiles(launchOptions) : browser;
    const context = await profiles.newContext({ baseURL: String(server.resolvedUrls?.local[0]) });
    context.on('weberror', (event) => {
      const { message } = event.error();
      if (!expectedErrors?.test(message)) problems.push(message);
    });
    await use(context);

    await context.close();
    await server.close();
    expect(problems).toEqual([]);
  },
});

test('every worker is also a classic script, which is how Firefox before 114 runs it', () => {
  const workers = readdirSync(outDir, { recursive: true, encoding: 'utf8' }).filter((file) =>
    /assets.\w+-worker-.*\.js$/.test(file),
  );
  expect(workers).not.toEqual([]);

  for (const file of workers) {
    const code = readFileSync(path.join(outDir, file), 'utf8');
    expect(() => new Script(code), file).not.toThrow();
  }
});

test('Socket opens from the site, survives its faults, and links back', async ({ page }) => {
  await page.goto('./');
  await page.getByRole('link', { name: 'Demo', exact: true }).click();
  await expect(page.locator('.stand-in')).toContainText('stands in for the server');
  await expectOrders(page);
  await expectAccessible(page);

  await click(page, 'Crash leader');
  await expect(page.locator('#headline')).toHaveText(/crashed\. \w+ took over/);
  await click(page, 'Restart server');
  await expect(page.locator('#headline')).toContainText('The server restarted');
  await expectOrders(page);

  await click(page, 'Hang leader');
  await expect(page.locator('#socket-count')).toHaveText('2');
  await page.reload();
  await expectOrders(page);

  const guide = await openTab(page, 'Read the guide');
  await expect(guide).toHaveURL('guide/feed.html');
});

for (const [story, hasSharedWorker, end] of [
  ['closes', true, (page: Page) => page.close()],
  ['crashes', true, (page: Page) => new Tab(page).crashRenderer()],
  ['closes, without SharedWorker', false, (page: Page) => page.close()],
] as const) {
  test(`two other pages keep working when the first tab ${story}`, async ({ page, context }) => {
    if (!hasSharedWorker) {
      await context.addInitScript(() => Reflect.deleteProperty(globalThis, 'SharedWorker'));
    }
    await page.goto('demo/');
    await expectOrders(page);
    const socket = await openTab(page, 'Open another tab');
    await expect(socket.locator('#headline')).toContainText('in the other tab leads');
    const editor = await context.newPage();
    await editor.goto('demo/editor.html');
    await typeAndSync(editor, 'before');

    await end(page);
    await expect(socket.locator('#headline')).toHaveText(/^(Kai|Liv|Max) leads/);
    await expectOrders(socket);
    await typeAndSync(editor, 'after');
  });
}

test('without SharedWorker, a frozen tab gives up the server', async ({ page, context }) => {
  await context.addInitScript(() => Reflect.deleteProperty(globalThis, 'SharedWorker'));
  await page.goto('demo/poker.html');
  await expect(page.getByText('This tab is the host')).toBeVisible();
  const socket = await context.newPage();
  await socket.goto('demo/');
  await expectOrders(socket);

  // Playwright's pages are always visible, so they never really freeze.
  const server = page.workers().find((worker) => worker.url().includes('server-worker'));
  expect(server).toBeDefined();
  await page.evaluate(() => document.dispatchEvent(new Event('freeze')));
  await expect.poll(() => page.workers()).not.toContain(server);
  await expectOrders(socket);
});

test('Election shows a split brain, and heals it', { tag: '@repeat' }, async ({ page }) => {
  await page.goto('./');
  await page.getByRole('link', { name: 'an election' }).click();

  await click(page, 'Split the network');
  await expect(page.getByRole('status')).toContainText('Split brain');
  await click(page, 'Heal the network');
  await expect(page.locator('#members [data-role=leader]')).toHaveCount(1);
});

test('Picture continues after a crash, and offers no link for a phone', async ({ page }) => {
  await page.goto('demo/picture.html?picture=small&iterations=4000');
  const tab = await new Tab(page).opened();
  await expect.poll(() => tab.members()).toHaveLength(3);
  const { revision } = await tab.hasCompleted();
  await expect(page.getByText('Private room').first()).toBeHidden();

  await click(page, 'Crash the leader');
  await tab.hasDone(48, revision + 1);
  await expect(page.locator('#hint')).toContainText('kept');

  const second = await new Tab(await openTab(page, 'Open another tab')).opened();
  await expect.poll(() => second.members()).toContain(await tab.id());
});

test('Board outlives its host, and offers no invitation', async ({ page }) => {
  await page.goto('guide/editor.html');
  await page.getByRole('link', { name: 'Board page' }).click();
  const leo = page.frameLocator('iframe');
  const roles = () =>
    Promise.all([page, leo].map((view) => view.getByText(/^This device is/).textContent()));
  await expect
    .poll(async () => (await roles()).sort())
    .toEqual(['This device is a guest', 'This device is the host']);
  await expect(page.locator('.people li')).toHaveCount(2);
  await expect(page.getByLabel('Invitation link')).toHaveCount(0);

  const isLeoGuest = await leo.getByText('This device is a guest').isVisible();
  const [host, guest] = isLeoGuest ? [page, leo] : [leo, page];
  await click(guest, 'Close the host');
  await expect(guest.locator('.people li')).toHaveText(['Host']);
  await click(guest, 'Add a card');
  await click(host, 'Rejoin');
  await expect(host.locator('.sheet header')).toContainText('5 cards');
});

test('Poker outlives its host', { tag: '@repeat' }, async ({ page }) => {
  await page.goto('demo/poker.html');
  await expect(page.getByText('This tab is the host')).toBeVisible();
  await takeSeat(page, 'Ada');
  await click(page, 'Start voting');

  const guest = await openTab(page, 'Add a player');
  await takeSeat(guest, 'Bob');
  await expect(page.locator('.players .name')).toHaveText(['Ada', 'Bob']);
  await click(guest, 'Close the host');
  await expect(guest.getByText('This tab is the host')).toBeVisible();
  await expect(guest.getByRole('timer')).toBeVisible();
});

test('Editor loses no text through both of its faults', { tag: '@repeat' }, async ({ page }) => {
  await page.goto('demo/editor.html');
  await typeAndSync(page, 'one');

  await click(page, 'Close the leader');
  await expect(page.getByRole('status')).toContainText('Leo took over from Ada.');
  await click(page, 'Restart the server');
  await expect(page.locator('#socket-count')).toHaveText('0');
  await typeAndSync(page, 'two');
  await expect(textOf(page, 'Leo')).toContainText('one');
});

test('Editor uploads a note that was edited offline and closed', async ({ page }) => {
  await page.goto('demo/editor.html');
  await typeAndSync(page, 'one');
  const stored = String(await page.locator('#stored').textContent());

  await click(page, 'Go offline');
  await expect(page.locator('#socket-count')).toHaveText('0');
  await textOf(page, 'Ada').pressSequentially('two');
  for (const pane of await page.locator('.window').all()) {
    await pane.getByRole('button', { name: 'Close Picnic' }).click();
  }
  await expect(page.getByRole('status')).toContainText('Now go online');
  await expect(page.locator('#stored')).toHaveText(stored);

  await click(page, 'Go online');
  await expect(page.getByRole('status')).toContainText('Ada uploaded Picnic.');
  await expect(page.locator('#stored')).not.toHaveText(stored);
});

test.describe('in a profile on disk', () => {
  // In memory, each of SQLite's writes goes through another process, which is many times slower.
  test.use({ isOnDisk: true });

  test('Database inserts each row once while its leader is killed', async ({ page }) => {
    await page.goto('demo/database.html');
    await expect(page.locator('#tally')).toHaveText('No rows yet');
    await click(page, 'Insert 200 rows, kill the leader');

    await expect(page.locator('#tally')).toHaveText('200 rows, no duplicates');
    await expect(page.locator('#legend li')).toHaveCount(2);
  });
});

test('the demo starts on a host that serves its folder without a slash', async ({ page }) => {
  // Such a host has nothing at the wrong paths that the page requests at first.
  await page.route(`**${BASE}assets/*`, (route) => route.abort());
  await page.route(`**${BASE}demo?tab=1`, async (route) => {
    const url = route.request().url().replace('demo?', 'demo/?');
    await route.fulfill({ response: await route.fetch({ url }) });
  });

  await page.goto('demo?tab=1', { waitUntil: 'commit' });
  await expect(page.locator('#headline')).toHaveText(/^(Kai|Liv|Max) leads/);
});

test.describe('if the worker cannot start', () => {
  test.use({ expectedErrors: /^The worker that stands in/ });

  test('on plain HTTP, each page says so', async ({ page, context, baseURL }) => {
    // Loopback counts as secure, so the same files are served under another name.
    await context.route('http://doyen.test/**', async (route) => {
      const url = new URL(new URL(route.request().url()).pathname, baseURL).href;
      await route.fulfill({ response: await route.fetch({ url }) });
    });

    for (const name of PAGES) {
      await page.goto(`http://doyen.test${BASE}demo/${name}.html`);
      await expect(page.getByRole('main')).toHaveText(/needs HTTPS.*npm start/);
    }
    await expectAccessible(page);
  });

  test('because it fails to load, the page says so', async ({ page, context }) => {
    await context.addInitScript(() => Reflect.deleteProperty(globalThis, 'SharedWorker'));
    await context.route('**/server-worker*', (route) => route.abort());

    await page.goto('demo/election.html');
    await expect(page.getByRole('main')).toHaveText(/could not be loaded.*npm start/);
  });

  test('because a hung one holds the lock, the page says so', async ({ page, context }) => {
    const other = await context.newPage();
    await other.goto('guide/feed.html');
    await other.evaluate(() => {
      void navigator.locks.request('doyen-demo/server', () => new Promise(() => undefined));
    });

    await page.clock.install();
    await page.goto('demo/election.html');
    await page.clock.fastForward(30_000);
    await expect(page.getByRole('main')).toHaveText(/does not respond.*npm start/);
  });
});

function click(view: Page | FrameLocator, name: string): Promise<void> {
  return view.getByRole('button', { name, exact: true }).click();
}

async function openTab(page: Page, name: string): Promise<Page> {
  const opened = page.context().waitForEvent('page');
  await page.getByRole('link', { name }).click();
  return opened;
}

/** Waits until the page's members receive new orders over one socket, and have missed none. */
async function expectOrders(page: Page): Promise<void> {
  for (const index of [0, 1, 2]) {
    const member = page.locator('.window:not(.others)').nth(index);
    const received = async () => Number(await member.locator('.received').textContent());
    await expect(member).toHaveAttribute('data-role', /leader|follower/);
    await expect.poll(received, { intervals: [100] }).toBeGreaterThan(await received());
    await expect(member.locator('.tally')).toHaveText(/ 0 missed 0 repeated$/);
  }
  await expect(page.locator('#socket-count')).toHaveText('1');
}

async function takeSeat(page: Page, name: string): Promise<void> {
  await page.getByLabel('Your name').fill(name);
  await click(page, 'Take a seat');
}

function textOf(page: Page, name: string) {
  const pane = page.getByRole('region', { name, exact: true });
  return pane.frameLocator('iframe').getByRole('textbox');
}

/** Types in one editor, and waits until the other editor and the server have the text. */
async function typeAndSync(page: Page, word: string): Promise<void> {
  await expect(textOf(page, 'Ada')).toContainText('Picnic list');
  await textOf(page, 'Ada').pressSequentially(` ${word} `);
  await expect(textOf(page, 'Leo')).toContainText(word);

  await expect(async () => {
    const length = await page.evaluate(() => doyenText.editors[0]?.view?.state.doc.length);
    const shown = await page.locator('#socket-count, #stored').allTextContents();
    expect(shown).toEqual(['1', expect.stringMatching(`^Picnic\\s${length} `)]);
  }).toPass({ timeout: 30_000, intervals: [100] });
}
