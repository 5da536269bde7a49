import { expectAccessible } from './accessibility.ts';
import { expect, test } from './database-tab.ts';

test('each of 200 rows is inserted exactly once while leaders crash or hang', async ({
  databases,
  tabs,
}) => {
  tabs.expectedErrors = /the worker blocked for 10 s and was replaced/;
  const [first, second] = [await databases.open(), await databases.open()];
  await expect.poll(() => first.isLeader()).toBe(true);

  for (const fail of [() => first.crashRenderer(), () => second.hangWorker()]) {
    await second.insertHalf();
    await fail();
    await expect(second.insert).toBeEnabled();
    await expect(second.tally).toHaveText('200 rows, no duplicates');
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
