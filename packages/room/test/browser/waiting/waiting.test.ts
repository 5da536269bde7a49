import { setTimeout as sleep } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import { afterEach, beforeAll, expect, it } from 'vitest';
import {
  ChromiumFixture,
  EVENTUALLY,
  hang,
} from '../../../../../test-support/browsers/chromium-fixture.ts';
import { openSite } from '../../../../../test-support/site.ts';
import type { WaitingPage } from './page.ts';

declare const page: WaitingPage;

let browser: ChromiumFixture;

beforeAll(async () => {
  const site = await openSite(new URL('page.ts', import.meta.url));
  site.startSignaling();
  browser = await ChromiumFixture.launch(site.origin);
  return () => browser.close().then(() => site.close());
});

afterEach(() => browser.closeTabs());

it.each<[string, (tab: Page) => Promise<unknown>]>([
  ['closes immediately', (tab) => tab.close({ runBeforeUnload: true })],
  ['reloads immediately', (tab) => tab.reload()],
  ['crashes after a second', (tab) => sleep(1000).then(() => browser.crash(tab))],
])('R38: a click survives in IndexedDB if its tab %s while the host hangs', async (_, end) => {
  const cluster = crypto.randomUUID();
  const join = (tab: Page) => tab.evaluate((given) => page.join(given), cluster);
  const host = await browser.openDevice();
  await join(host);
  const guest = await browser.open(undefined, cluster);
  await join(guest);
  await guest.evaluate(() => page.add('bread'));
  // A page that has reloaded since the host hung has sent it nothing, so only its copy has the
  // click.
  const release = await hang(host);
  await browser.load(guest);
  await join(guest);
  await guest.evaluate(() => page.click('milk'));
  await sleep(1000);
  expect(await guest.evaluate(() => page.click('tea'))).toBe(2);
  await end(guest);

  const next = await browser.open(undefined, cluster);
  const list = ['bread', 'milk', 'tea'];
  expect(await join(next)).toEqual({ preview: list, status: 'connecting' });
  await release();
  await expect.poll(() => host.evaluate(() => page.value()), EVENTUALLY).toEqual(list);
});

const UNLOAD_CALLS = ['pagehide', 'visibilitychange', ...'abcdef'];

it.each<['guest' | 'host', string, (tab: Page) => Promise<unknown>]>([
  ['guest', 'closes', (tab) => tab.close({ runBeforeUnload: true })],
  ['guest', 'reloads', (tab) => tab.reload()],
  ['host', 'reloads', (tab) => tab.reload()],
])(
  'R38f, R38i: another device gets the calls that a %s makes while it %s',
  async (role, _, end) => {
    const cluster = crypto.randomUUID();
    const [host, guest] = [await browser.openDevice(), await browser.openDevice()];
    for (const tab of [host, guest]) await tab.evaluate((given) => page.join(given), cluster);
    const [leaving, staying] = role === 'host' ? [host, guest] : [guest, host];
    await guest.evaluate(() => page.add('bread'));
    const listOn = (tab: Page) => () => tab.evaluate(() => page.value());
    await expect.poll(listOn(host), EVENTUALLY).toEqual(['bread']);
    // The guest may have started alone. This call ends only after the merge, so the room is then
    // idle.
    await guest.evaluate(() => page.add('milk'));
    await leaving.evaluate(() => page.callOnUnload());
    await end(leaving);
    await expect.poll(listOn(staying), EVENTUALLY).toEqual(['bread', 'milk', ...UNLOAD_CALLS]);
  },
);

it('R38g: a page that is alone saves the calls that it makes while it reloads', async () => {
  const cluster = crypto.randomUUID();
  const tab = await browser.openDevice();
  const join = () => tab.evaluate((given) => page.join(given), cluster);
  await join();
  await tab.evaluate(() => page.add('bread'));
  await tab.evaluate(() => page.callOnUnload());
  await tab.reload();
  await browser.untilLoaded(tab);
  await join();
  await expect
    .poll(() => tab.evaluate(() => page.value()), EVENTUALLY)
    .toEqual(['bread', ...UNLOAD_CALLS]);
});

it.each([
  ['guest', 'pagehide', 'listener'],
  ['guest', 'visibilitychange', 'subscriber'],
  ['host', 'visibilitychange', 'listener'],
  ['lone page', 'pagehide', 'subscriber'],
  ['lone page', 'visibilitychange', 'listener'],
] as const)('R38f: the call of a %s in %s survives a slow %s', async (role, type, renderer) => {
  const cluster = crypto.randomUUID();
  const join = (tab: Page) => tab.evaluate((given) => page.join(given), cluster);
  const other = role === 'lone page' ? undefined : await browser.openDevice();
  const closing = await browser.open(undefined, cluster);
  const tabs = other ? (role === 'host' ? [closing, other] : [other, closing]) : [closing];
  for (const tab of tabs) await join(tab);
  await closing.evaluate(() => page.add('bread'));
  if (other)
    await expect.poll(() => other.evaluate(() => page.value()), EVENTUALLY).toEqual(['bread']);
  await closing.evaluate(() => page.add('milk'));

  await closing.evaluate((given) => page.renderOnUnload(...given), [type, renderer] as const);
  const closed = closing.waitForEvent('close');
  await closing.close({ runBeforeUnload: true });
  await closed;

  // Without another device, only the saved copy has the call.
  const witness = other ?? (await browser.open(undefined, cluster));
  if (!other) await join(witness);
  const list = () => witness.evaluate(() => page.value());
  await expect.poll(list, EVENTUALLY).toEqual(['bread', 'milk', 'last']);
});
