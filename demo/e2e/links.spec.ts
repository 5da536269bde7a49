import { agree, expect, test } from './tabs.ts';

declare global {
  /** Every connection that the page made. */
  var connections: RTCPeerConnection[];
  /** The number of leadership `change` events. */
  var changes: number;
}

/** Runs in the page, before anything else. */
function rememberConnections(): void {
  const Original = globalThis.RTCPeerConnection;
  globalThis.connections = [];
  globalThis.RTCPeerConnection = class extends Original {
    constructor(configuration?: RTCConfiguration) {
      super(configuration);
      globalThis.connections.push(this);
    }
  };
}

test('W2: two tabs that join at the same instant get exactly one link', async ({ tabs }) => {
  const both = await Promise.all([1, 2].map(() => tabs.open({ script: rememberConnections })));
  await agree(both);
  for (const tab of both) {
    const open = () =>
      tab.page.evaluate(
        () => globalThis.connections.filter(({ connectionState: s }) => s === 'connected').length,
      );
    await expect.poll(open).toBe(1);
  }
});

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

test('E3: eight tabs agree on a leader before and after a failover', async ({ tabs }) => {
  const all = await Promise.all(Array.from({ length: 8 }, () => tabs.open()));
  const before = await agree(all);
  const ids = await Promise.all(all.map((tab) => tab.id()));
  const leader = all[ids.indexOf(before.leader ?? '')];
  await leader?.page.close();
  const after = await agree(all.filter((tab) => tab !== leader));
  expect(after.epoch).toBeGreaterThan(before.epoch);
});

test('E3: tabs in the same browser context agree on a leader', async ({ tabs, browser }) => {
  const context = await browser.newContext();
  const all = [await tabs.open({ context }), await tabs.open({ context })];
  await agree(all);
  await context.close();
});
