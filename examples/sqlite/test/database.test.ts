import type { Page } from 'playwright-core';
import { afterAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { DiskProfiles } from '../../../test-support/browsers/disk-profiles.ts';
import { readSnippet } from '../../../test-support/snippet.mjs';
import { serve } from '../../common/serve.mjs';
import { FAULTS, PATIENTLY, Tabs } from '../../common/tabs.ts';

declare const db: typeof import('../database.ts').db;
declare const credit: typeof import('../transfer.ts').credit;
declare const transfer: typeof import('../transfer.ts').transfer;

const site = await serve('sqlite', { port: 0 });
const tabs = await Tabs.launch(String(site.local[0]));
afterAll(async () => {
  await tabs.close();
  await site.close();
});

let leader: Page;
let caller: Page;
let other: Page;
beforeEach(async () => {
  [leader, caller, other] = await tabs.trio();
  // Not the initial balances, so that a lost database would show.
  await other.evaluate(async () => {
    await db.updateTable('account').set({ balance: 50 }).execute();
  });
  await expectBalances(other, 50, 50);
});

/** Reads the page's live query. */
const expectBalances = (page: Page, ada: number, bob: number) =>
  expect
    .poll(() => page.locator('li').allTextContents(), PATIENTLY)
    .toEqual([`Ada: ${ada}`, `Bob: ${bob}`]);

/** Debits Ada in a transaction. The returned function credits Bob and commits. */
async function beginTransfer(page: Page) {
  const handle = await page.evaluateHandle(async () => {
    const trx = await db.startTransaction().execute();
    await credit(trx, 'Ada', -10);
    return async () => {
      await credit(trx, 'Bob', 10);
      await trx.commit().execute();
      return 'committed';
    };
  });
  return () => handle.evaluate((finish) => finish().catch(({ code }) => code));
}

it('a transfer reaches every live query, and an overdraft rolls back', async () => {
  await expect(caller.evaluate(() => transfer('Ada', 'Bob', 51))).rejects.toThrow('CHECK');
  await caller.click('#pay-bob');
  for (const page of [leader, caller, other]) await expectBalances(page, 40, 60);
});

it('other tabs do not see an open transaction', async () => {
  const finish = await beginTransfer(caller);
  const read = other.evaluate(() => db.selectFrom('account').select('balance').execute());
  await other.waitForTimeout(300);
  await expectBalances(other, 50, 50);
  expect(await finish()).toBe('committed');
  expect(await read).toEqual([{ balance: 40 }, { balance: 60 }]);
});

it.each(FAULTS)('a transaction rolls back when the leader %s midway', async (fault) => {
  const finish = await beginTransfer(caller);
  const waiting = other.evaluate(() => transfer('Ada', 'Bob', 1));
  const recover = await tabs.inject(fault, leader);
  await waiting;
  expect(await finish()).toBe('interrupted');
  for (const page of [caller, other]) await expectBalances(page, 49, 51);
  await recover();
});

it.each(FAULTS)('only its own writes roll back when a caller %s', async (fault) => {
  await beginTransfer(caller);
  const waiting = other.evaluate(() => credit(db, 'Bob', 1));
  const recover = await tabs.inject(fault, caller);
  await waiting;
  await expectBalances(leader, 50, 51);
  await recover();
});

it('each transfer applies exactly once when the leader closes during a burst', async () => {
  const burst = await caller.evaluateHandle(async () => {
    const transfers = Array.from({ length: 40 }, () => transfer('Ada', 'Bob', 1));
    await Promise.race(transfers);
    return transfers;
  });
  await leader.close();
  await burst.evaluate((transfers) => Promise.all(transfers));
  await expectBalances(other, 10, 90);
});

it("with the guide's login, each user has their own rows", async () => {
  const browser = new DiskProfiles();
  onTestFinished(() => browser.close());
  const context = await browser.newContext();
  await context.route(new URL('database.ts', site.local[0]).href, async (route) => {
    const response = await route.fetch();
    const keyed = `const userId = location.hash.slice(1);
      ${readSnippet('docs/guide/database.md', 'databaseOf(')}`;
    const body = (await response.text()).replace(/export const database = .*?\);/s, keyed);
    await route.fulfill({ response, body });
  });
  async function openAs(user: string) {
    const page = await context.newPage();
    await page.goto(`${site.local[0]}#${user}`);
    return page;
  }

  const ada = await openAs('staff/ada');
  await ada.evaluate(() => transfer('Ada', 'Bob', 10));
  const bob = await openAs('staff/bob');
  await expectBalances(bob, 100, 100);
  await bob.evaluate(() => transfer('Ada', 'Bob', 1));

  await ada.close();
  await bob.reload();
  await expectBalances(bob, 99, 101);
  await expectBalances(await openAs('staff/ada'), 90, 110);
});

/** Runs equally long on any machine. SQLite reads the clock only once per result row. */
const countFor = (seconds: number) => `
  with recursive counter(n, clock, deadline) as (
    select 0, 'now', unixepoch('now', 'subsec') + ${seconds}
    union all
    select n + 1, clock, deadline from counter where unixepoch(clock, 'subsec') < deadline
  ) select n from counter where n % 10000 = 0`;

it('H7, H8: an 8 s migration and a 6 s query each run once with default options', async () => {
  const browser = new DiskProfiles();
  onTestFinished(() => browser.close());
  const context = await browser.newContext();
  await context.route(new URL('schema.ts', site.local[0]).href, async (route) => {
    const response = await route.fetch();
    // With `resultRows`, exec() steps through every row.
    const migration = JSON.stringify({ sql: countFor(8), resultRows: [] });
    await route.fulfill({
      response,
      body: `${await response.text()}\nmigrations.push(${migration});`,
    });
  });
  const workerStarts: number[] = [];
  async function open() {
    const page = await context.newPage();
    page.on('worker', (worker) => {
      if (worker.url().includes('/worker.ts')) workerStarts.push(Date.now());
    });
    await page.goto(String(site.local[0]));
    return page;
  }

  const tabs = [await open(), await open(), await open()] as const;
  for (const tab of tabs) await tab.getByText('Ada: 100').waitFor();
  const migratedAt = Date.now();
  await tabs[2].evaluate(async (sql) => {
    await db.executeQuery({ ...db.selectFrom('account').compile(), sql });
  }, countFor(6));

  expect(migratedAt - Number(workerStarts[0])).toBeGreaterThanOrEqual(8000);
  expect(Date.now() - migratedAt).toBeGreaterThanOrEqual(6000);
  // Running either of them again would take a new worker.
  expect(workerStarts).toHaveLength(1);
});
