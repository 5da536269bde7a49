import { expect, onTestFinished, test } from 'vitest';
import {
  ChromiumFixture,
  EVENTUALLY,
  setUpSignaling,
} from '../../../../test-support/browsers/chromium-fixture.ts';
import { openSite } from '../../../../test-support/site.ts';

const signalingUrl = setUpSignaling();

test('M17, M21: a guest continues after a leading laptop with three tabs crashes', async () => {
  const site = await openSite(new URL('laptop-app.ts', import.meta.url));
  onTestFinished(() => site.close());
  const browser = await ChromiumFixture.launch(site.origin, 'app');
  onTestFinished(() => browser.close());
  const join = async (profile: string) => {
    const tab = await browser.open(site.origin, profile);
    await tab.evaluate(`app.join(${JSON.stringify(signalingUrl())})`);
    return tab;
  };
  const host = await join('laptop');
  const guest = await join('phone');
  const laptop = [host, await join('laptop'), await join('laptop')];
  await expect.poll(() => guest.evaluate('app.memberCount()'), EVENTUALLY).toBe(4);
  expect(await host.evaluate('app.isLeader()')).toBe(true);
  expect(await guest.evaluate('app.add()')).toBe(1);

  await Promise.all(laptop.map((tab) => browser.crash(tab)));
  expect(await guest.evaluate('app.add()')).toBe(2);
  expect(browser.pageErrors).toEqual([]);
}, 120_000);
