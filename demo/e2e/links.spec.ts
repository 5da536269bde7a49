import { agree, expect, test } from './tabs.ts';

declare global {
  /** How often the leader has changed since a test began to count. */
  var changes: number;
}

test('W5, E10: leadership is stable during a signaling outage, and tabs can join afterward', async ({
  tabs,
  demo,
}) => {
  tabs.expectedErrors = /WebSocket connection to/;
  const all = await tabs.openMany(3);
  const before = await agree(all);
  await all[0]?.page.evaluate(() => {
    globalThis.changes = 0;
    globalThis.doyen?.leadership.addEventListener('change', () => {
      globalThis.changes += 1;
    });
  });
  await demo.stopSignaling();
  await all[1]?.hasCompleted();
  demo.startSignaling();
  // Wait for the tabs to reconnect. A new tab would otherwise find an empty room and elect itself.
  await expect.poll(() => demo.countMembers()).toBe(3);
  const late = await tabs.open();
  expect(await agree([...all, late])).toEqual(before);
  expect(await all[0]?.page.evaluate(() => globalThis.changes)).toBe(0);
});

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
