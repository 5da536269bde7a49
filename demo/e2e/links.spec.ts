import { agree, expect, test } from './tabs.ts';

test('M4: another tab relays for a cut link, and no member is evicted', async ({ tabs }) => {
  const [a, b, c] = await tabs.openMany(3);
  if (!a || !b || !c) throw new Error('three tabs');
  const before = await agree([a, b, c]);
  const id = await b.id();
  await a.page.locator(`li[data-key="${id}"]`).getByRole('button', { name: 'link' }).click();
  await expect.poll(() => a.linkTo(id)).toBe('relayed');
  expect(await agree([a, b, c])).toEqual(before);
  await a.page.locator(`li[data-key="${id}"]`).getByRole('button', { name: 'link' }).click();
  await expect.poll(() => a.linkTo(id)).toBe('direct');
});

test('a cut link between the only two tabs shows as unresponsive, not relayed', async ({
  tabs,
}) => {
  const [a, b] = await tabs.openMany(2);
  if (!a || !b) throw new Error('two tabs');
  await agree([a, b]);
  await a.page
    .locator(`li[data-key="${await b.id()}"]`)
    .getByRole('button', { name: 'link' })
    .click();
  const row = b.page.locator(`li[data-key="${await a.id()}"] .how`);
  await expect(row).toContainText('not responding');
});
