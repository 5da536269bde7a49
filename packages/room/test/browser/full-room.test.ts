import type { Page } from 'playwright-core';
import { expect, onTestFinished, test } from 'vitest';
import { ChromiumFixture } from '../../../../test-support/browsers/chromium-fixture.ts';
import { openSite } from '../../../../test-support/site.ts';

test('W20: a full room refuses a new device, but neither a reload nor a second tab', async () => {
  const site = await openSite(new URL('laptop-app.ts', import.meta.url));
  onTestFinished(() => site.close());
  site.startSignaling({ limits: { maxRoomPeers: 2 } });
  const browser = await ChromiumFixture.launch(site.origin, 'app');
  onTestFinished(() => browser.close());
  const open = (profile: string) => browser.open(site.origin, profile);
  const joinAndAdd = (tab: Page) =>
    tab.evaluate(`app.join('${site.signaling}').then(app.add, ({ code }) => code)`);

  expect(await joinAndAdd(await open('host'))).toBe(1);
  const guest = await open('guest');
  expect(await joinAndAdd(guest)).toBe(2);
  const late = [await open('late'), await open('late')];
  expect(await Promise.all(late.map(joinAndAdd))).toEqual(['room-full', 'room-full']);
  await browser.load(guest);
  expect(await joinAndAdd(guest)).toBe(3);
  expect(await joinAndAdd(await open('guest'))).toBe(4);
  expect(browser.pageErrors).toEqual([]);
}, 120_000);
