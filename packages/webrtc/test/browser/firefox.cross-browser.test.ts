import { createSecret } from '@doyen/webrtc';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { TestBrowser } from '../../../../test-support/browsers/browser.ts';
import { ChromiumFixture } from '../../../../test-support/browsers/chromium-fixture.ts';
import { launch } from '../../../../test-support/browsers/firefox.ts';
import type { Site } from '../../../../test-support/site.ts';
import type { TestMember, TestPage } from './app/main.ts';
import { serveApp } from './serve-app.ts';

declare const page: TestPage;
declare const member: TestMember;

const PATIENCE = { timeout: 30_000 };

const start = (options: Parameters<TestPage['start']>[0]) => page.start(options);
const askLeader = () => member.api.leaderId();
const countLinks = () => member.node.members.filter(({ link }) => link === 'direct').length;

describe.runIf(process.platform === 'linux')('Firefox and Chromium in one room', () => {
  let site: Site;
  let chromium: ChromiumFixture;
  let firefox: TestBrowser;

  beforeAll(async () => {
    site = await serveApp();
    [chromium, firefox] = await Promise.all([ChromiumFixture.launch(site.origin), launch()]);
  });

  afterEach(() => Promise.all([chromium.closeTabs(), firefox.closeTabs()]));
  afterAll(async () => {
    await Promise.all([chromium.close(), firefox.close()]);
    await site.close();
  });

  it('W3, W6: a Firefox guest exchanges 1 MB with a Chromium host in a private room', async () => {
    const room = { cluster: 'private', signaling: site.signaling, secret: createSecret() };
    const [host, guest] = await Promise.all([chromium.openDevice(), firefox.open(site.origin)]);
    await host.evaluate(start, { ...room, id: 'chromium' });
    await guest.evaluate(start, { ...room, id: 'firefox' });
    await expect.poll(() => guest.evaluate(askLeader), PATIENCE).toBe('chromium');
    const isEchoed = await guest.evaluate(async () => {
      const text = '0123456789'.repeat(100_000);
      return (await member.api.echo(text)) === text;
    });
    expect(isEchoed).toBe(true);
  });

  // Without a hint, one of two waits for at least 11.5 s, so it outlasts a block of 11 s.
  it.each([
    { hostIn: 'chromium', guestIn: 'chromium', isReplaced: true },
    { hostIn: 'chromium', guestIn: 'firefox', isReplaced: true },
    { hostIn: 'firefox', guestIn: 'chromium', isReplaced: false },
  ])(
    'W23: a guest in $guestIn replaces a blocked host in $hostIn without a witness: $isReplaced',
    async ({ hostIn, guestIn, isReplaced }) => {
      const room = { cluster: crypto.randomUUID(), signaling: site.signaling };
      const open = (name: string) =>
        name === 'firefox' ? firefox.open(site.origin) : chromium.openDevice();
      const [host, guest] = [await open(hostIn), await open(guestIn)];
      await host.evaluate(start, { ...room, id: 'host' });
      await guest.evaluate(start, { ...room, id: 'guest' });
      await expect.poll(() => guest.evaluate(askLeader), PATIENCE).toBe('host');

      const blockedAtMs = Date.now();
      await host.evaluate(() => page.blockSoon(11_000));
      for (const tab of [guest, host]) {
        await expect.poll(() => tab.evaluate(askLeader), PATIENCE).toBe('guest');
      }

      const change = await guest.evaluate(() => member.changes.find((it) => it.leader === 'guest'));
      expect(change.atMs - blockedAtMs).toBeGreaterThan(2500);
      expect(change.atMs - blockedAtMs < 11_000).toBe(isReplaced);
      await expect.poll(() => guest.evaluate(countLinks), PATIENCE).toBe(1);
    },
  );

  it('W4, W11: Chromium guests fail over when their Firefox host closes', async () => {
    const room = { cluster: crypto.randomUUID(), signaling: site.signaling };
    const host = await firefox.open(site.origin);
    await host.evaluate(start, { ...room, id: 'firefox' });
    const guests = await Promise.all([chromium.openDevice(), chromium.openDevice()]);
    for (const [index, guest] of guests.entries()) {
      await guest.evaluate(start, { ...room, id: `guest-${index}` });
    }
    for (const guest of guests) {
      await expect.poll(() => guest.evaluate(countLinks), PATIENCE).toBe(2);
      await expect.poll(() => guest.evaluate(askLeader), PATIENCE).toBe('firefox');
    }
    await host.close();
    for (const guest of guests) {
      await expect.poll(() => guest.evaluate(askLeader), PATIENCE).toBe('guest-0');
    }
  });
});
