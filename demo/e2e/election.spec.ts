import { agree, expect, split, test } from './tabs.ts';

test('M7, E4: when the leader’s tab is closed, the others follow a new one at a higher epoch', async ({
  tabs,
}) => {
  const all = await tabs.openMany(3);
  const before = await agree(all);
  const { leader, others } = await split(all);
  await expect(leader.page).toHaveTitle(new RegExp(`^♛ .* epoch ${before.epoch} `));
  for (const { page } of others) {
    await expect(page.getByRole('status')).toContainText('This tab follows');
    await expect(page.locator('#roster')).toHaveAttribute('aria-label', /leads/);
  }

  await leader.page.close();
  const after = await agree(others);
  expect(after.epoch).toBeGreaterThan(before.epoch);
  expect(after.leader).not.toBe(before.leader);

  const { page } = (await split(others)).leader;
  await expect(page.getByRole('status')).toContainText('This tab leads');
  const changes = page.getByRole('table', { name: 'Leadership changes' });
  await expect(changes.locator('tbody tr').first()).toContainText(`leads epoch ${after.epoch}`);
});

test('M7: a tab hands over leadership, leaves and joins again', async ({ tabs }) => {
  const all = await tabs.openMany(2);
  const { leader: tab, others } = await split(all);
  await tab.click('Hand over leadership');
  await expect.poll(() => others[0]?.isLeader()).toBe(true);

  const former = await tab.id();
  await tab.click('Leave');
  await agree(others);
  await expect(tab.page.getByRole('status')).toHaveText('This tab has left.');

  await tab.click('Join again');
  await expect.poll(() => tab.id()).not.toBe(former);
  await agree(all);
});
