import { readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { test as base, expect, type Page } from '@playwright/test';
import { type DemoServer, startDemo } from '../server.mjs';
import { expectAccessible } from './accessibility.ts';

const BUTTONS = ['Close leader', 'Crash leader', 'Hang leader', 'Restart server'];

declare global {
  /** Each worker's snapshots and the order IDs after each, recorded without the page's help. */
  var rendered: { cursor: number; ids: number[] }[][];
  /** The counts of sockets, other than one, beside which the page has spoken of the only one. */
  var falseClaims: string[];
}

// Each test has its own server, so that every socket on it is the test's.
const test = base.extend<{ server: { demo: DemoServer } }>({
  server: async ({ context }, use) => {
    const errors: Error[] = [];
    context.on('weberror', (error) => errors.push(error.error()));
    await context.addInitScript(recordOrders);
    const server = { demo: await startDemo({ port: 0 }) };
    await use(server);
    await server.demo.close();
    expect(errors).toEqual([]);
  },
});
test.use({ viewport: { width: 1366, height: 768 } });

test('every member gets every order through all four buttons', async ({
  page,
  server: { demo },
}) => {
  await page.goto(`http://localhost:${demo.port}/`);
  let leader = await expectHealthy(demo, page);
  const source = readFileSync(new URL('../src/socket/feed.ts', import.meta.url), 'utf8');
  expect(await page.locator('pre').textContent()).toBe(source.trim());
  await expectAccessible(page);

  for (const [button, verb] of [
    ['Close leader', 'closed'],
    ['Crash leader', 'crashed'],
    ['Hang leader', 'hung'],
  ] as const) {
    await page.getByRole('button', { name: button }).press('Enter');
    const news = new RegExp(`^${leader} ${verb}\\. \\w+ took over in [\\d.]+ m?s\\.$`);
    await expect(page.locator('#headline')).toHaveText(news);
    if (verb === 'hung') {
      await expect(page.locator('#socket-count')).toHaveText('2');
      // A member that is one order apart from the new leader briefly has an extra socket.
      await expect.poll(() => socketOwners(demo)).toEqual([leader, expect.any(String)]);
      await expect(page.locator('#lines .stale')).toHaveCount(1);
    }
    expect(await overflow(page)).toBe(0);
    const successor = await expectHealthy(demo, page);
    expect(successor).not.toBe(leader);
    leader = successor;
    await expect(page.getByRole('button', { name: button })).toBeFocused();
  }

  // Three workers at the start, and one each after the close and the crash. A needless snapshot
  // could hide missed orders.
  expect(await snapshotCounts(page)).toEqual([1, 1, 1, 1, 1]);

  await page.getByRole('button', { name: 'Restart server' }).click();
  await expect(page.locator('#socket-count')).toHaveText('0');
  expect(socketOwners(demo)).toEqual([]);
  await expect(page.locator('#headline')).toContainText(`${leader} was back in`);
  expect(await expectHealthy(demo, page)).toBe(leader);
  expect(await snapshotCounts(page)).toEqual([1, 1, 2, 2, 2]);
  await expect(page.locator('.covered')).toHaveText(Array(3).fill(/^\d+ covered by a snapshot$/));
});

test('a member whose snapshot fails and then arrives late misses no order', async ({
  page,
  context,
  server: { demo },
}) => {
  await page.goto(`http://localhost:${demo.port}/`);
  await expectHealthy(demo, page);

  let requests = 0;
  await context.route('**/feed/snapshot', async (route) => {
    if (++requests === 1) {
      await route.fulfill({ status: 503 });
      return;
    }

    const response = await route.fetch();
    const { cursor } = await response.json();
    await expect.poll(() => newestId(page)).toBeGreaterThan(cursor + 2);
    await route.fulfill({ response });
  });
  await page.getByRole('button', { name: 'Crash leader' }).click();

  await expect.poll(() => snapshotCounts(page)).toEqual([1, 1, 1, 1]);
  await expectHealthy(demo, page);
  expect(requests).toBe(2);
});

test('a second tab shares the socket, and takes it when the first closes', async ({
  page,
  context,
  server: { demo },
}) => {
  await page.goto(`http://localhost:${demo.port}/`);
  const leader = await expectHealthy(demo, page);
  const opened = context.waitForEvent('page');
  await page.getByRole('link', { name: 'Open another tab' }).click();
  const second = await opened;
  await expect(second.locator('#headline')).toContainText(`${leader} in the other tab leads`);
  await expect(page.locator('#other-members li')).toHaveText([/Kai/, /Liv/, /Max/]);
  await expectOrders(second);
  await expect.poll(() => socketOwners(demo)).toEqual([leader]);

  await second.getByRole('button', { name: 'Crash leader' }).click();
  await expect(page.locator('#headline')).toHaveText(
    new RegExp(`^${leader} crashed\\. .* took over`),
  );
  await page.close();
  await expectHealthy(demo, second);
  await expect(second.locator('#others')).toBeHidden();
});

test('a tab that opens during a hang has its own names, and explains the extra socket', async ({
  page,
  context,
  server: { demo },
}) => {
  await page.goto(`http://localhost:${demo.port}/`);
  await expectHealthy(demo, page);
  await page.getByRole('button', { name: 'Hang leader' }).click();
  await expect(page.locator('#detail')).toContainText('The others wait');

  const second = await context.newPage();
  await second.addInitScript(recordFalseClaims);
  await second.goto(page.url());
  await expect(page.locator('#other-members li')).toHaveText([/Kai/, /Liv/, /Max/]);
  await expect(page.locator('#headline')).toContainText('took over');
  await expect(page.locator('[data-role=hung]')).toHaveCount(0);
  await expect(second.locator('#headline')).toContainText('leads, and holds the only socket');
  expect(await second.evaluate(() => falseClaims)).toEqual([]);

  // Another browser restarts the server, which expires the cursors.
  await fetch(`http://localhost:${demo.port}/feed/restart`, { method: 'POST' });
  await expect(second.locator('#headline')).toHaveText('The server is restarting…');
  await expect(second.locator('#headline')).toContainText('leads, and holds the only socket');
});

test('on plain HTTP, rapid clicks leave three members and one socket', async ({
  page,
  server: { demo },
}) => {
  await openOverPlainHttp(demo, page);
  await expectHealthy(demo, page);
  for (let round = 0; round < 10; round++) {
    for (const name of BUTTONS) await page.getByRole('button', { name }).dispatchEvent('click');
  }
  await expect(page.locator('#headline')).toHaveText(/took over|was back/);
  await expectHealthy(demo, page);
});

test('on plain HTTP, a second tab takes the socket within seconds when the first closes', async ({
  page,
  context,
  server: { demo },
}) => {
  await openOverPlainHttp(demo, page);
  await expectHealthy(demo, page);
  const opened = context.waitForEvent('page');
  await page.getByRole('link', { name: 'Open another tab' }).click();
  const second = await opened;
  await expectOrders(second);
  // Half of the members vanish together.
  await page.close();
  await expect.poll(() => socketOwners(demo)).toEqual([expect.stringMatching(/Kai|Liv|Max/)]);
  await expectHealthy(demo, second);
});

test('the page says that its server is gone, and recovers', async ({ page, server }) => {
  const { port } = server.demo;
  await page.goto(`http://localhost:${port}/`);
  await expectHealthy(server.demo, page);
  // The crashed member has to restart while its script cannot be loaded.
  await page.getByRole('button', { name: 'Crash leader' }).click();
  await server.demo.close();
  await expect(page.locator('#headline')).toHaveText('The demo’s server is gone.');
  await expect(page.locator('#socket-count')).toHaveText('?');
  await expect(page.locator('[data-role=starting]')).toHaveCount(1);
  server.demo = await startDemo({ port });
  await expectHealthy(server.demo, page);
});

async function openOverPlainHttp(demo: DemoServer, page: Page): Promise<void> {
  const address = Object.values(networkInterfaces())
    .flat()
    .find((entry) => entry?.family === 'IPv4' && !entry.internal)?.address;
  await page.goto(`http://${address}:${demo.port}/`);
  expect(await page.evaluate(() => isSecureContext)).toBe(false);
}

/** Waits for one leader with the only socket, and two followers. Returns the leader's name. */
async function expectHealthy(demo: DemoServer, page: Page): Promise<string> {
  const windows = page.locator('.window:not(.others)');
  await expect(windows.and(page.locator('[data-role=follower]'))).toHaveCount(2);
  const name = await windows.and(page.locator('[data-role=leader]')).getAttribute('id');
  await expect.poll(() => socketOwners(demo)).toEqual([name]);
  await expect(page.locator('#socket-count')).toHaveText('1');
  await expect(page.locator('#lines path')).toHaveClass(['live']);
  await expectOrders(page);
  return String(name);
}

/** Waits until every member shows a new order, and checks that none has missed or repeated any. */
async function expectOrders(page: Page): Promise<void> {
  const next = 1 + (await newestId(page));
  const windows = page.locator('.window:not(.others)');
  for (const member of [0, 1, 2].map((index) => windows.nth(index))) {
    // A snapshot also shows new orders, so the newest must be one that came through the socket.
    await expect(async () => {
      const newest = Number(await member.locator('.orders li').first().getAttribute('data-key'));
      expect(newest).toBeGreaterThanOrEqual(next);
      expect(await page.evaluate(() => rendered.flat().map(({ cursor }) => cursor))).not.toContain(
        newest,
      );
    }).toPass({ intervals: [100], timeout: 30_000 });
    await expect(member.locator('.tally')).toHaveText(/ 0 missed 0 repeated$/);
  }

  for (const { cursor, ids } of await page.evaluate(() => rendered.flat())) {
    expect(ids).toEqual(ids.map((_, index) => cursor + 1 + index));
  }
}

function newestId(page: Page): Promise<number> {
  return page.evaluate(() => Math.max(0, ...rendered.flat().flatMap(({ ids }) => ids)));
}

/** Returns how many snapshots each worker has loaded, in ascending order. */
function snapshotCounts(page: Page): Promise<number[]> {
  return page.evaluate(() => rendered.map(({ length }) => length).sort((a, b) => a - b));
}

function socketOwners(demo: DemoServer): string[] {
  return demo.feed.sockets().map((id) => String(id).replace(/-.*/, ''));
}

function overflow(page: Page): Promise<number> {
  return page.evaluate(() => document.documentElement.scrollHeight - innerHeight);
}

function recordFalseClaims(): void {
  globalThis.falseClaims = [];
  const textOf = (id: string) => document.getElementById(id)?.textContent ?? '';

  new MutationObserver(() => {
    const count = textOf('socket-count');
    if (textOf('headline').includes('only socket') && count !== '1') falseClaims.push(count);
  }).observe(document, { childList: true, subtree: true });
}

function recordOrders(): void {
  globalThis.rendered = [];
  globalThis.Worker = class extends Worker {
    constructor(...args: ConstructorParameters<typeof Worker>) {
      super(...args);
      const snapshots: (typeof rendered)[number] = [];
      rendered.push(snapshots);

      this.addEventListener('message', ({ data: { snapshot, order } }) => {
        if (snapshot) snapshots.push({ cursor: snapshot.cursor, ids: [] });
        if (order) snapshots.at(-1)?.ids.push(order.id);
      });
    }
  };
}
