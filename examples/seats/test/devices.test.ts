import { setTimeout as sleep } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { DiskProfiles } from '../../../test-support/browsers/disk-profiles.ts';
import { PATIENTLY } from '../../common/tabs.ts';
import type { Customer } from './page.ts';
import { installNetworkSwitch, Room } from './room.ts';

declare const customer: Customer;

let browser: DiskProfiles;
let room: Room;

beforeAll(async () => {
  browser = new DiskProfiles();
});
beforeEach(async () => {
  room = await Room.open(browser);
});
afterEach(async () => {
  const errors = room.reports('error');
  await room.close();
  expect(errors).toEqual([]);
});
afterAll(() => browser.close());

const idOf = (page: Page) => page.evaluate(() => customer.user);
const buy = (page: Page, seat: string) => page.evaluate((name) => customer.buy(name), seat);
const soldOn = (page: Page) => page.evaluate(() => customer.sold());
const startShopping = (page: Page) => page.evaluate(() => customer.startShopping());

/** Waits until each page has made three more purchases. */
async function expectProgress(pages: readonly Page[]): Promise<void> {
  const start = room.reports('bought').length;
  for (const id of await Promise.all(pages.map(idOf))) {
    const count = () =>
      room
        .reports('bought')
        .slice(start)
        .filter(({ owner }) => owner === id).length;
    await expect.poll(count, PATIENTLY).toBeGreaterThanOrEqual(3);
  }
}

/**
 * Leaves out the reports that are only about calls that were still pending when their page reloaded
 * (R38a).
 */
function revisions() {
  const isBought = (owner: string, seat: string) =>
    room.reports('bought').some((each) => each.owner === owner && each.seat === seat);
  return room
    .reports('rollback')
    .filter(
      ({ owner, rejected, restored, isTruncated }) =>
        isTruncated || restored.length > 0 || rejected.some((seat) => isBought(owner, seat)),
    );
}

/** Takes out the host, and brings `pages()` back to its former size. */
async function replaceHost(how: 'close' | 'crash' | 'reload', pages = () => room.pages) {
  const host = await room.host(pages());
  await (how === 'reload' ? room.reload(host) : room.remove(host, how));
  await startShopping(how === 'reload' ? host : await room.enter());
  await expectProgress(pages());
}

describe('five devices that all buy seats over WebRTC', () => {
  it('R7, R11, R13: keep every purchase down to the last device, except the conflicts that a cut-off guest is told about', async () => {
    for (let count = 0; count < 4; count += 1) await startShopping(await room.enter());
    const guest = await room.enter();
    const setOffline = await installNetworkSwitch(guest);
    await room.reload(guest);
    await startShopping(guest);
    await expectProgress(room.pages);
    for (const how of ['close', 'crash', 'reload'] as const) await replaceHost(how);
    expect(await room.host()).not.toBe(guest);
    expect(revisions()).toEqual([]);

    const connected = () => room.pages.filter((page) => page !== guest);
    const boughtBeforeCut = room.reports('bought');
    await setOffline(true);
    const outage = sleep(30_000);
    await expectProgress(connected());
    for (const how of ['crash', 'reload', 'close'] as const) await replaceHost(how, connected);
    await outage;
    await expectProgress([guest]);
    await setOffline(false);
    await guest.waitForSelector('#notice p', { timeout: 60_000 });
    await expectProgress(room.pages);

    // The guest stays to the end, so the final state is the one that it adopted.
    for (const how of ['crash', 'close', 'crash', 'crash'] as const) {
      const host = await room.host();
      await room.remove(host === guest ? (connected()[0] as Page) : host, how);
      await expectProgress(room.pages);
    }
    await guest.evaluate(() => customer.stopShopping());
    const sold = await soldOn(guest);
    const guestId = await idOf(guest);

    const rollbacks = revisions();
    expect(new Set(rollbacks.map(({ owner }) => owner))).toEqual(new Set([guestId]));
    const told = rollbacks.flatMap(({ rejected }) => rejected);
    const lost = room.reports('bought').filter(({ seat, owner }) => sold[seat] !== owner);
    const shown = (await guest.textContent('#notice'))?.match(/\d+/g);
    expect(lost.length).toBeGreaterThan(0);
    for (const purchase of lost) {
      expect(purchase.owner).toBe(guestId);
      expect(boughtBeforeCut).not.toContain(purchase);
      expect(told).toContain(purchase.seat);
      expect(shown).toContain(purchase.seat);
    }
    // The guest owns a seat that was reported as rejected only if it bought that seat again.
    for (const seat of told) {
      const own = room
        .reports('bought')
        .filter((each) => each.seat === seat && each.owner === guestId);
      expect(own).toHaveLength(sold[seat] === guestId ? 2 : 1);
    }
  }, 240_000);
});

describe('a room of two', () => {
  it.each(['host', 'guest'])('R11: keeps selling when the %s crashes', async (role) => {
    const [host, guest] = [await room.enter(), await room.enter()];
    expect(await room.host()).toBe(host);
    const [victim, survivor] = role === 'host' ? [host, guest] : [guest, host];
    const owners = { A1: await idOf(victim), A2: await idOf(survivor) };
    await buy(victim, 'A1');
    await room.remove(victim, 'crash');
    await buy(survivor, 'A2');
    expect(await soldOn(survivor)).toEqual(owners);
    expect(room.reports('rollback')).toEqual([]);
  });
});

describe('three tabs of one browser', () => {
  it('R16: share a device id, so two other devices have a quorum without them', async () => {
    const [host, phone, first] = [await room.enter(), await room.enter(), await room.enter()];
    const tabs = [first, await room.enter(first.context()), await room.enter(first.context())];
    const ids = await Promise.all(room.pages.map((page) => page.evaluate(() => customer.device())));
    expect(ids.map((id) => ids.indexOf(id))).toEqual([0, 1, 2, 2, 2]);

    await buy(first, 'A1');
    await Promise.all(tabs.map((tab) => tab.dispatchEvent('#offline', 'click')));
    await buy(phone, 'A2');
    // The tabs have not been evicted yet.
    expect(await host.evaluate(() => customer.node.members.length)).toBe(5);
  });
});
