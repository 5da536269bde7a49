import { networkInterfaces } from 'node:os';
import { chromium } from '@playwright/test';
import { chromiumOptions } from '../../test-support/browsers/chromium-options.mjs';
import { startDemo } from '../server.mjs';
import { expectAccessible } from './accessibility.ts';
import { agree, expect, split, test } from './tabs.ts';

test('with one tab, “Crash the leader” interrupts a picture, even a finished one, and it continues', async ({
  tabs,
}) => {
  const tab = await tabs.open({ query: '?picture=small&iterations=4000' });
  // What remains of a 1366×768 screen below a browser's toolbars.
  await tab.page.setViewportSize({ width: 1366, height: 650 });
  const self = await tab.id();
  await expect.poll(() => tab.members()).toHaveLength(3);
  const { revision } = await tab.hasCompleted();
  const before = await tab.leadership();
  expect(before.leader).not.toBe(self);
  for (const part of ['#crash-leader', '#roster', '#members', '#canvas'])
    await expect(tab.page.locator(part)).toBeInViewport({ ratio: 1 });

  await tab.page.getByRole('button', { name: 'Crash the leader' }).press('Enter');
  await tab.hasDone(48, revision + 1);
  const { leader, epoch } = await tab.leadership();
  expect([self, before.leader]).not.toContain(leader);
  const epochs = new Set((await tab.progress()).tiles.map((tile) => tile.epoch));
  expect(epochs).toEqual(new Set([before.epoch, epoch]));
  await expect(tab.page.locator('#hint')).toContainText(`Epoch ${epoch} kept`);
  await expect.poll(() => tab.members()).not.toContain(before.leader);
  await expect.poll(() => tab.members()).toHaveLength(3);

  const figures = tab.page.locator('#roster .body');
  const countColors = () =>
    figures.evaluateAll((all) => new Set(all.map((figure) => getComputedStyle(figure).fill)).size);
  await expect.poll(countColors).toBe(3);
});

test('“Crash the leader” works as soon as it looks ready, and keeps the focus', async ({
  page,
  demo,
  room,
}) => {
  await page.addInitScript(() => {
    const observer = new MutationObserver(() => {
      const button = document.querySelector<HTMLElement>('#crash-leader[aria-disabled=false]');
      if (!button) return;
      observer.disconnect();
      button.focus();
      button.click();
    });
    observer.observe(document, { attributeFilter: ['aria-disabled'], subtree: true });
  });
  await page.goto(
    `http://localhost:${demo.port}/picture.html?picture=small&iterations=4000#${room}`,
  );

  await expect(page.locator('#epoch')).toHaveText(/^[2-9]/);
  await expect(page.locator('#crash-leader')).toBeEnabled();
  await expect(page.locator('#crash-leader')).toBeFocused();
  await expect(page.locator('#no-webrtc')).toBeEmpty();
});

test('“Crash the leader” reaches a leader in another browser, which joins again', async ({
  tabs,
}) => {
  const all = await tabs.openMany(3, '?peers=0&tile=16&iterations=100000');
  const before = await agree(all);
  const { leader, others } = await split(all);
  await others[0]?.hasDone(1, 1);
  const done = leader.page.locator('#done');
  await expect(done).toHaveText(/^[1-9]/);
  const shown = await done.evaluateHandle((element) => {
    const texts: unknown[] = [];
    new MutationObserver(() => texts.push(element.textContent)).observe(element, {
      childList: true,
    });
    return texts;
  });
  await others[0]?.click('Crash the leader');
  await expect.poll(() => leader.id()).not.toBe(before.leader);
  const hasNewTile = async () =>
    (await leader.progress()).tiles.some(({ epoch }) => epoch > before.epoch);
  await expect.poll(hasNewTile).toBe(true);
  expect(await shown.jsonValue()).not.toContain('0 of 0 tiles');
});

test('the page is accessible in both color schemes and fits a phone', async ({ tabs }) => {
  const [first, second] = await tabs.openMany(2);
  if (!first || !second) throw new Error('two tabs');
  await expectAccessible(first.page);
  await second.click('Crash');
  await expect(second.page.getByRole('status')).toContainText('has crashed');
  await expect(second.page.getByRole('button', { name: 'Join again' })).toBeVisible();
  await first.page.setViewportSize({ width: 390, height: 844 });
  // A suspect member has the widest row.
  await expect(first.page.getByText('suspect', { exact: true })).toBeVisible();
  const width = await first.page.evaluate(() => document.documentElement.scrollWidth);
  expect(width).toBe(390);
  // Names are random, so substitute one that is wider than any of them.
  const overflow = await first.page.locator('.members').evaluate((list) => {
    for (const name of list.querySelectorAll('b')) name.textContent = 'Mellow Wombat Wren';
    const edge = list.getBoundingClientRect().right;
    const inner = [...list.querySelectorAll('.who, .how, .badge, button')];
    return Math.max(...inner.map((part) => part.getBoundingClientRect().right)) - edge;
  });
  expect(overflow).toBeLessThanOrEqual(0);
  await expectAccessible(second.page);
});

test('B6: tabs elect a leader on a LAN address, which is an insecure context', async ({
  tabs,
  demo,
}) => {
  const address = Object.values(networkInterfaces())
    .flatMap((infos) => infos ?? [])
    .find(({ family, internal }) => family === 'IPv4' && !internal)?.address;
  expect(address, 'this machine has an address on a network').toBeDefined();
  const origin = `http://${address}:${demo.port}/picture.html`;
  const both = [await tabs.open({ origin }), await tabs.open({ origin })];
  for (const { page } of both) expect(await page.evaluate(() => isSecureContext)).toBe(false);
  await agree(both);
  for (const tab of both) await tab.hasCompleted();
});

test('each page that needs WebRTC reports that it is blocked', async ({ tabs }) => {
  const policy = '--webrtc-ip-handling-policy=disable_non_proxied_udp';
  const browser = await chromium.launch(chromiumOptions(policy));
  const context = await browser.newContext();
  const tab = await tabs.open({ context });
  await expect.poll(() => tab.isLeader()).toBe(true);

  const pages = [tab.page];
  for (const name of ['election', 'board', 'poker']) {
    const page = await context.newPage();
    await page.goto(new URL(`${name}.html`, tab.page.url()).href);
    pages.push(page);
  }
  for (const page of pages) await expect(page.locator('#no-webrtc')).toContainText('is blocked');
  await browser.close();
});

test('the page reports missing WebRTC support and offers a retry', async ({ page, demo }) => {
  await page.addInitScript(() => Reflect.deleteProperty(globalThis, 'RTCPeerConnection'));
  await page.goto(`http://localhost:${demo.port}/picture.html#nobody`);
  await expect(page.getByRole('status')).toHaveText('This tab could not join.');
  await expect(page.locator('#hint')).toContainText('WebRTC is turned off or missing');
  await expect(page.getByRole('button', { name: 'New picture' })).toBeDisabled();
  await Promise.all([
    page.waitForEvent('load'),
    page.getByRole('button', { name: 'Try again' }).click(),
  ]);
});

test('a tab reports a signaling outage, leads alone, and merges with the others later', async ({
  tabs,
  demo,
}) => {
  tabs.expectedErrors = /WebSocket connection to/;
  await demo.stopSignaling();
  const first = await tabs.open();
  await expect(first.page.locator('#problem')).toContainText('server is not responding');
  await expect.poll(() => first.isLeader()).toBe(true);
  demo.startSignaling();
  await agree([first, await tabs.open()]);
  await expect(first.page.locator('#problem')).toBeEmpty();
});

test('a crashed tab that joins again is behind the other one, and keeps the keyboard focus', async ({
  tabs,
}) => {
  const query = '?peers=1&picture=small&tile=128&iterations=20';
  const all = [await tabs.open({ query }), await tabs.open({ query })];
  const leads = () => Promise.all(all.map((tab) => tab.isLeader()));
  for (const tab of all) await expect.poll(() => tab.members()).toHaveLength(4);
  await expect.poll(leads).toContain(true);
  const { leader, others } = await split(all);

  const { page } = leader;
  await page.getByRole('button', { name: 'Crash', exact: true }).press('Enter');
  await expect(page.getByRole('button', { name: 'Join again' })).toBeFocused();
  await page.keyboard.press('Enter');
  await expect(page.getByRole('button', { name: 'Join again' })).toBeHidden();
  await expect(page.locator('button:focus, a:focus')).toHaveCount(1);

  await expect.poll(() => others[0]?.isLeader()).toBe(true);
  // Tabs rank by their ids.
  expect((await leader.id()) > String(await others[0]?.id())).toBe(true);
});

test('the page stops reporting its server once that is back', async ({ context }) => {
  let demo = await startDemo({ port: 0 });
  const page = await context.newPage();
  await page.goto(`http://localhost:${demo.port}/picture.html?peers=0&picture=small&iterations=20`);
  await expect(page.locator('#verdict')).toContainText('This tab leads');
  await demo.close();
  await expect(page.locator('#problem')).toContainText('not responding');

  demo = await startDemo({ port: demo.port });
  await expect(page.locator('#problem'))
    .toBeEmpty()
    .finally(() => demo.close());
});
