import type { Page } from 'playwright-core';
import { afterAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { serve } from '../../common/serve.mjs';
import { PATIENTLY, Tabs } from '../../common/tabs.ts';
import { CREDIT } from '../pay.ts';
import type { Account } from '../tables.ts';

declare const query: typeof import('../pglite.ts').query;
declare const transaction: typeof import('../pglite.ts').transaction;
declare const live: typeof import('../pglite.ts').live;
declare const pay: typeof import('../pay.ts').pay;

const site = await serve('pglite', { port: 0 });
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
  await other.evaluate(() => query('update account set balance = 50'));
  await expectBalances(other, 50, 50);
});

/** Reads the page's live query. */
const expectBalances = (page: Page, ada: number, bob: number) =>
  expect
    .poll(() => page.locator('li').allTextContents(), PATIENTLY)
    .toEqual([`Ada: ${ada}`, `Bob: ${bob}`]);

const readBalances = (page: Page) =>
  page.evaluate(async () => {
    const { rows } = await query<Account>('select * from account order by name');
    return rows.map((row) => row.balance);
  });

/** Debits Ada in a transaction. The returned function credits Bob and commits. */
async function beginPayment(page: Page) {
  const handle = await page.evaluateHandle(
    (credit) =>
      new Promise<() => Promise<string>>((debited, fail) => {
        const outcome: Promise<string> = transaction(async (tx) => {
          await tx.query(credit, ['Ada', -10]);
          await new Promise<void>((resume) =>
            debited(() => Promise.resolve(resume()).then(() => outcome)),
          );
          await tx.query(credit, ['Bob', 10]);
          return 'committed';
        });
        outcome.catch(fail);
      }),
    CREDIT,
  );
  return () => handle.evaluate((finish) => finish().catch(({ code }) => code));
}

it('a payment reaches every live query, and an overdraft rolls back', async () => {
  expect(await caller.evaluate(() => pay('Ada', 'Bob', 51).catch(({ code }) => code))).toBe(
    '23514',
  );
  await caller.click('#pay-bob');
  for (const page of [leader, caller, other]) await expectBalances(page, 40, 60);
});

it('errors keep their SQLSTATE, in the leader and in a follower', async () => {
  for (const page of [leader, caller]) {
    const errors = await page.evaluate(() => {
      const attempts = [
        query("insert into account values ('Ada', 0)"),
        live('select * from missing')[Symbol.asyncIterator]().next(),
        // Postgres cannot commit after an error, even one that the callback has caught.
        transaction((tx) => tx.query('select 1 / 0').catch(() => 'ignored')),
      ];
      return Promise.all(attempts.map((attempt) => attempt.catch((error) => ({ ...error }))));
    });
    expect(errors).toMatchObject([
      { code: '23505', constraint: 'account_pkey' },
      { code: '42P01' },
      { code: '25P02' },
    ]);
  }
});

it('other tabs do not see an open transaction', async () => {
  const finish = await beginPayment(caller);
  const read = readBalances(other);
  await other.waitForTimeout(300);
  await expectBalances(other, 50, 50);
  expect(await finish()).toBe('committed');
  expect(await read).toEqual([40, 60]);
});

it('a live query is dropped when its loop ends', async () => {
  const views = "select from pg_views where definition like '%balance > 7%'";
  const count = () => other.evaluate(async (sql) => (await query(sql)).rows.length, views);
  const reader = await caller.evaluateHandle(() =>
    live('select name from account where balance > $1', [7])[Symbol.asyncIterator](),
  );
  await reader.evaluate((rows) => rows.next());
  expect(await count()).toBe(1);
  await reader.evaluate((rows) => rows.return());
  await expect.poll(count, PATIENTLY).toBe(0);
});

it('a transaction rolls back when the leader hangs midway', async () => {
  const finish = await beginPayment(caller);
  const recover = await tabs.inject('hangs', leader);
  expect(await finish()).toBe('interrupted');
  await expect.poll(() => readBalances(other), PATIENTLY).toEqual([50, 50]);
  await other.evaluate(() => pay('Ada', 'Bob', 1));
  for (const page of [caller, other]) await expectBalances(page, 49, 51);
  await recover();
  await expectBalances(leader, 49, 51);
});

it('a confirmed commit survives a crash of the leader', async () => {
  // A table without a live query, whose refresh would save the database as a side effect.
  await caller.evaluate(() =>
    transaction((tx) => tx.query('create table saved as select 1 as one')),
  );
  const recover = await tabs.inject('crashes', leader);
  await expect
    .poll(() => other.evaluate(async () => (await query('table saved')).rows), PATIENTLY)
    .toEqual([{ one: 1 }]);
  await recover();
});

it('only its own writes roll back when a caller closes', async () => {
  await beginPayment(caller);
  const waiting = other.evaluate(() => pay('Ada', 'Bob', 1));
  await caller.close();
  await waiting;
  await expectBalances(leader, 49, 51);
});

it('a key has its own rows, while another database is open', async () => {
  const bob = await other.context().newPage();
  onTestFinished(() => bob.close());
  await bob.route(new URL('pglite.ts', site.local[0]).href, async (route) => {
    const response = await route.fetch();
    const keyed = "worker, { $1 })('staff/bob')";
    const body = (await response.text()).replace(/worker, {.*?(idempotent.*?)}\)/s, keyed);
    await route.fulfill({ response, body });
  });

  await bob.goto(other.url());
  expect(await readBalances(bob)).toEqual([100, 100]);
});

it('a live query shows the new database after site data is cleared', async () => {
  const session = await other.context().newCDPSession(other);
  const { origin } = new URL(other.url());
  await session.send('Storage.clearDataForOrigin', { origin, storageTypes: 'all' });
  for (const page of [leader, caller, other]) await expectBalances(page, 100, 100);
});
