import { expect, it, onTestFinished } from 'vitest';
import { launchHeadless } from '../../../test-support/browsers/chromium-fixture.ts';
import { serve } from '../../common/serve.mjs';

declare const db: typeof import('../database.ts').db;

/** Runs equally long on any machine. SQLite reads the clock only once per result row. */
const countFor = (seconds: number) => `
  with recursive counter(n, clock, deadline) as (
    select 0, 'now', unixepoch('now', 'subsec') + ${seconds}
    union all
    select n + 1, clock, deadline from counter where unixepoch(clock, 'subsec') < deadline
  ) select n from counter where n % 10000 = 0`;

it('H7, H8: an 8 s migration and a 6 s query each run once with default options', async () => {
  const site = await serve('sqlite', { port: 0 });
  onTestFinished(() => site.close());
  const browser = await launchHeadless();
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
