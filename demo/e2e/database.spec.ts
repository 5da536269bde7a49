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
  // The field still has the focus, as it does when a page reloads in the middle of an edit.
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

test('edits of two fields in two tabs both stay, and a bad quantity is refused', async ({
  databases,
}) => {
  const [first, second] = [await databases.open(), await databases.open()];
  const type = async ({ page }: typeof first, name: string, text: string) => {
    await page.getByLabel(name, { exact: true }).fill(text);
    await page.keyboard.press('Enter');
  };
  await first.page.getByRole('button', { name: 'Add a row' }).dblclick();
  await expect.poll(() => first.items()).toHaveLength(4);
  await first.page.getByRole('button', { name: 'Remove' }).first().dblclick({ delay: 100 });

  await type(first, 'Item', 'Milk');
  await expect.poll(() => second.items()).toEqual(['Milk', '1']);
  await type(second, 'Item', 'Oat milk');
  await expect.poll(() => first.items()).toEqual(['Oat milk', '1']);
  await type(first, 'Quantity', '2');
  await expect.poll(() => second.items()).toEqual(['Oat milk', '2']);

  for (const amount of ['-5', '1.5', '1e30', '']) {
    await type(first, 'Quantity', amount);
    await expect.poll(() => first.items()).toEqual(['Oat milk', '2']);
    await expect(first.page.locator('#item-error')).toContainText('whole number from 0 to 999');
  }
});

test('a quantity that is refused leaves no part of itself behind', async ({ databases }) => {
  const [first, second] = [await databases.open(), await databases.open()];
  const { keyboard } = first.page;
  const quantity = first.page.getByLabel('Quantity', { exact: true });
  await first.page.getByRole('button', { name: 'Add a row' }).click();
  await quantity.fill('25');
  await keyboard.press('Enter');

  for (const keys of [
    ['ControlOrMeta+a', ...'1000'],
    ['End', 'Backspace', 'Backspace'],
  ]) {
    for (const key of keys) await keyboard.press(key);
    await keyboard.press('Enter');
    await expect(first.page.locator('#item-error')).toContainText('whole number from 0 to 999');
    for (const tab of [first, second]) await expect.poll(() => tab.items()).toEqual(['', '25']);
  }
});

test('two tabs that insert at once leave no duplicates, and a reload says that it is loading', async ({
  databases,
}) => {
  const [first, second] = [await databases.open(), await databases.open()];
  const error = second.page.locator('#call-error');
  // The message lasts only as long as the other run, which a slow test could miss.
  const messages = await error.evaluateHandle((element) => {
    const texts: string[] = [];
    const observer = new MutationObserver(() => texts.push(element.textContent));
    observer.observe(element, { childList: true, characterData: true, subtree: true });
    return texts;
  });
  await first.insertHalf();
  await second.insert.click();
  for (const tab of [first, second]) await expect(tab.insert).toBeEnabled();
  await expect.poll(() => messages.evaluate((all) => all.join())).toContain('already inserting');
  await expect(error).toBeEmpty();
  await expect(second.tally).toHaveText('200 rows, no duplicates');

  await first.page.close();
  await second.page.route('**/*.wasm', () => undefined);
  await second.page.reload();
  await expect(second.page.locator('#verdict')).toContainText('Connecting');
  await expect(second.tally).toHaveText('Loading…');
});
