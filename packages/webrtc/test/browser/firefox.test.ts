import { createSecret } from '@doyen/webrtc';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { TestBrowser } from '../../../../test-support/browsers/browser.ts';
import { launch } from '../../../../test-support/browsers/firefox.ts';
import type { TestMember, TestPage } from './app/main.ts';
import { type Lab, openLab } from './lab.ts';

declare const page: TestPage;
declare const member: TestMember;

const PATIENCE = { timeout: 30_000 };
/** Firefox often drops its goodbye. Failover then takes 1.2 s with the signaling hint, and over 4 s without. */
const FAILOVER_LIMIT_MS = 4_000;

const start = (options: Parameters<TestPage['start']>[0]) => page.start(options);
const askLeader = () => member.api.leaderId();
const countLinks = () => member.node.members.filter(({ link }) => link === 'direct').length;

describe.runIf(process.platform === 'linux')('Firefox and Chromium in one room', () => {
  let lab: Lab;
  let firefox: TestBrowser;

  beforeAll(async () => {
    [lab, firefox] = await Promise.all([openLab(), launch()]);
  });

  afterEach(() => Promise.all([lab.closePages(), firefox.closeTabs()]));
  afterAll(() => Promise.all([lab.close(), firefox.close()]));

  it('W3, W6: a Firefox guest exchanges 1 MB with a Chromium host in a private room', async () => {
    const room = { cluster: 'private', signaling: lab.site.signaling, secret: createSecret() };
    const [host, guest] = await Promise.all([lab.open(), firefox.open(lab.site.origin)]);
    await host.evaluate(start, { ...room, id: 'chromium' });
    await guest.evaluate(start, { ...room, id: 'firefox' });
    await expect.poll(() => guest.evaluate(askLeader), PATIENCE).toBe('chromium');
    const isEchoed = await guest.evaluate(async () => {
      const text = '0123456789'.repeat(100_000);
      return (await member.api.echo(text)) === text;
    });
    expect(isEchoed).toBe(true);
  });

  it('W4, W11: Chromium guests fail over when their Firefox host closes', async () => {
    const room = { cluster: crypto.randomUUID(), signaling: lab.site.signaling };
    const host = await firefox.open(lab.site.origin);
    await host.evaluate(start, { ...room, id: 'firefox' });
    const guests = await Promise.all([lab.open(), lab.open()]);
    for (const [index, guest] of guests.entries()) {
      await guest.evaluate(start, { ...room, id: `guest-${index}` });
    }
    for (const guest of guests) {
      await expect.poll(() => guest.evaluate(countLinks), PATIENCE).toBe(2);
      await expect.poll(() => guest.evaluate(askLeader), PATIENCE).toBe('firefox');
    }
    await host.close();
    const closedAtMs = Date.now();
    for (const guest of guests) {
      await expect.poll(() => guest.evaluate(askLeader), PATIENCE).toBe('guest-0');
      const change = await guest.evaluate(() => member.changes.at(-1));
      expect(change?.atMs).toBeLessThan(closedAtMs + FAILOVER_LIMIT_MS);
    }
  });
});
