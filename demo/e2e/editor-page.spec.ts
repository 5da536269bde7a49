import { expectAccessible } from './accessibility.ts';
import { expect, splitEditors, test } from './browsers.ts';
import { agree } from './tabs.ts';

test('the editor shows the leader, is accessible, and fits a phone', async ({ browsers }) => {
  const context = await browsers.launch();
  const tabs = [await browsers.open(context), await browsers.open(context)];
  const { epoch } = await agree(tabs);
  const { leader, others } = await splitEditors(tabs);
  const [follower] = others as [(typeof tabs)[number]];
  await expect(leader.page.getByRole('status')).toHaveText('This tab leads and holds the socket.');
  await expect(leader.page.locator('#role')).toHaveText('holds the socket');
  await expect(leader.page).toHaveTitle(new RegExp(`^♛ .* epoch ${epoch} `));
  const name = await leader.name();
  await expect(follower.page.locator('#role')).toHaveText(`syncs through ${name}`);
  await expect(follower.page.locator('#leader')).toContainText(name);
  await expect(follower.page.locator('#tab-count')).toHaveText('2 tabs in 1 browser');

  await leader.type('written\n\nand a line that is longer than a phone is wide, by some words.');
  await expect.poll(() => follower.cursors()).toEqual([name]);
  await expectAccessible(follower.page);
  await follower.page.setViewportSize({ width: 390, height: 844 });
  expect(await follower.page.evaluate(() => document.documentElement.scrollWidth)).toBe(390);
});
