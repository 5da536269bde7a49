import { startDemo } from '../server.mjs';
import { expectAccessible } from './accessibility.ts';
import { type DatabaseTab, expect, splitTabs, test } from './database-tab.ts';

/** How successive leaders fail. examples/sqlite tests the same faults in more depth. */
const ENDS = ['close', 'crash', 'hang', 'close'];

test('each of 200 rows is inserted exactly once while leaders close, crash or hang', async ({
  databases,
  tabs: browserTabs,
}) => {
  browserTabs.expectedErrors = /the worker blocked for 10 s and was replaced/;
  let tabs = [await databases.open(), await databases.open(), await databases.open()];
  for (const end of ENDS) {
    const { leader, others } = await splitTabs(tabs);
    const [caller] = others as [DatabaseTab];
    await caller.insertHalf();
    if (end === 'close') await leader.page.close();
    else if (end === 'crash') await leader.crashRenderer();
    else await leader.hangWorker();
    await expect(caller.insert).toBeEnabled();
    await expect(caller.tally, `after a ${end}`).toHaveText('200 rows, no duplicates');
    if (end !== 'hang') tabs = [...others, await databases.open()];
  }
});

test('tabs edit one table, which persists after they all close', async ({ databases }) => {
  const [first, second] = [await databases.open(), await databases.open()];
  await first.page.getByRole('button', { name: 'Add a row' }).click();
  await second.page.getByRole('textbox', { name: 'Item' }).fill('apples');
  await second.page.getByRole('spinbutton', { name: 'Quantity' }).fill('7');
  await second.page.getByRole('heading', { name: 'Shared table' }).click();
  await expect.poll(() => first.items()).toEqual(['apples', '7']);
  await first.page.close();
  await second.page.close();
  const third = await databases.open();
  await expect.poll(() => third.items()).toEqual(['apples', '7']);
  await third.page.getByRole('button', { name: 'Remove' }).click();
  await expect.poll(() => third.items()).toEqual([]);
});

test('the button kills the leader without losing rows, even with a single tab', async ({
  databases,
}) => {
  const alone = await databases.open();
  await alone.insert.click();
  await expect(alone.insert).toBeEnabled();
  await expect(alone.tally).toHaveText('200 rows, no duplicates');
  await expect(alone.page.locator('#legend li')).toHaveCount(2);

  const second = await databases.open();
  const reloaded = alone.page.waitForEvent('load');
  await second.insert.click();
  await reloaded;
  await expect(second.insert).toBeEnabled();
  await expect(second.tally).toHaveText('200 rows, no duplicates');
  await expect(second.page.getByRole('status')).toContainText('This tab leads');
});

test('the database page is accessible and fits a phone', async ({ databases }) => {
  const { page } = await databases.open();
  await page.getByRole('button', { name: 'Add a row' }).click();
  await expect(page.getByRole('textbox', { name: 'Item' })).toBeVisible();
  await expectAccessible(page);
  await page.setViewportSize({ width: 390, height: 844 });
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(390);
});

test('the database page works on the dev server', async ({ databases }) => {
  const demo = await startDemo({ port: 0, dev: true });
  const tab = await databases.open(`http://localhost:${demo.port}/database.html`);
  await tab.page.getByRole('button', { name: 'Add a row' }).click();
  await expect.poll(() => tab.items()).toEqual(['', '1']);
  await tab.page.close();
  await demo.close();
});
