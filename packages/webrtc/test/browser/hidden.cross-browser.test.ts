import { type DoyenNode, join } from '@doyen/core';
import { roomIdOf } from '@doyen/signaling';
import { connectSignaling } from '@doyen/signaling/internal';
import * as rtc from 'node-datachannel/polyfill';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { WebSocket } from 'ws';
import {
  type Chromium,
  launchChromium,
  type Tab,
} from '../../../../test-support/browsers/lifecycle-chromium.ts';
import type { Site } from '../../../../test-support/site.ts';
import { webrtc } from '../../src/index.ts';
import type { TestPage } from './app/main.ts';
import { serveApp } from './serve-app.ts';

declare const page: TestPage;
/** The times at which the page's client requested a token. */
declare const triesMs: number[];

/** Only a throttled timer, which fires once a minute, could take this long. */
const UNTHROTTLED_MS = 40_000;

describe('a hidden tab with timers throttled to once a minute', { timeout: 150_000 }, () => {
  let chromium: Chromium;
  let site: Site;
  let one: Tab;
  let two: Tab;
  let strict: Tab;
  let node: DoyenNode | undefined;

  beforeAll(async () => {
    [chromium, site] = await Promise.all([launchChromium({ isOnDisk: false }), serveApp()]);
    [one, two, strict] = await Promise.all([openHidden(), openHidden(), openHidden()]);
  });

  afterAll(async () => {
    await chromium.close();
    await site.close();
  });

  afterEach(async () => {
    await Promise.all([node?.leave(), leaveIn(one), leaveIn(two), leaveIn(strict)]);
    node = undefined;
    expect(chromium.pageErrors.splice(0)).toEqual([]);
  });

  /** Opens a tab with chained timers, like any active page. */
  async function openTicking(): Promise<Tab> {
    const tab = await chromium.open(site.origin);
    await tab.tick();
    return tab;
  }

  /** Opens a hidden tab and verifies that it is throttled. */
  async function openHidden(): Promise<Tab> {
    const tab = await openTicking();
    await tab.hide();
    await tab.untilThrottled();
    return tab;
  }

  async function joinIn(tab: Tab, id: string, cluster: string): Promise<void> {
    const options = { id, cluster, signaling: site.signaling };
    await tab.page.evaluate(async ({ id, cluster, signaling }) => {
      const transport = page.webrtc({ signaling, secret: 'none', rtc: page.rtc });
      page.nodes = [await page.join({ id, cluster, transport })];
    }, options);
  }

  async function joinNode(id: string, cluster: string): Promise<DoyenNode> {
    const transport = webrtc({ signaling: site.signaling, secret: 'none', rtc, WebSocket });
    node = await join({ id, cluster, transport });
    return node;
  }

  it('W5: two hidden tabs reconnect unthrottled after losing their last link', async () => {
    await Promise.all([joinIn(one, 'one', 'pair'), joinIn(two, 'two', 'pair')]);
    await untilLinked(one, 'two');
    // Two rounds, because a throttled tick could coincide with one but not both.
    for (let round = 0; round < 2; round += 1) {
      await cut(one);
      await untilLinked(one, 'two', UNTHROTTLED_MS);
      await untilLinked(two, 'one', UNTHROTTLED_MS);
    }
  });

  it('W5, S22: reconnects to both the server and its peer', async () => {
    await joinIn(one, 'one', 'outage');
    const other = await joinNode('node', 'outage');
    await untilLinked(one, 'node');
    await site.stopSignaling();
    await cut(one);
    site.startSignaling();
    await untilLinked(one, 'node', UNTHROTTLED_MS);
    await expect.poll(() => linksOf(other)).toBe('node self,one direct');
  });

  it('W5, S22: keeps retrying, unthrottled', async () => {
    // A silent peer, so that no incoming message can wake the tab. It is newer, so the tab offers.
    const mute = connectSignaling({
      url: site.signaling,
      room: roomIdOf('mute'),
      meta: JSON.stringify({ id: 'mute', instance: 'a', startedAt: Number.MAX_SAFE_INTEGER }),
      WebSocket,
    });
    try {
      await Promise.all([failToDial(one), failToEnter(two)]);
      // Intensive throttling starts with the sixth chained timer.
      await Promise.all([
        one.until(() => page.connections.dialsMs.length > 8, { withinMs: 120_000 }),
        two.until(() => triesMs.length > 8, { withinMs: 120_000 }),
      ]);
      expect(longestGapMs(await one.page.evaluate(() => page.connections.dialsMs))).toBeLessThan(
        UNTHROTTLED_MS,
      );
      expect(longestGapMs(await two.page.evaluate(() => triesMs))).toBeLessThan(UNTHROTTLED_MS);
    } finally {
      mute.close();
    }
  });

  /** Makes the tab the offerer while its browser refuses new connections. */
  async function failToDial(tab: Tab): Promise<void> {
    await tab.page.evaluate((signaling) => {
      Object.assign(page.connections, { isRefused: true, dialsMs: [] });
      const { signal } = page.end;
      const transport = page.webrtc({ signaling, secret: 'none', rtc: page.rtc });
      transport.start(new page.Recorder(), { cluster: 'mute', id: 'tab', instance: 'b', signal });
    }, site.signaling);
  }

  async function failToEnter(tab: Tab): Promise<void> {
    await tab.page.evaluate((url) => {
      const tries: number[] = [];
      Object.assign(globalThis, { triesMs: tries });
      const token = () => {
        tries.push(performance.now());
        throw new Error('no token');
      };
      // Keeps the backoff delays short.
      const random = () => 0.1;
      page.connectSignaling({ url, room: 'x'.repeat(22), random, token, signal: page.end.signal });
    }, site.signaling);
  }

  it('W5: fires a timer on time that was set before the tab was hidden', async () => {
    const tab = await openTicking();
    await tab.page.evaluate(() => {
      const ring = () => Object.assign(globalThis, { hasRung: true });
      const setAlarm = (depth: number) => {
        if (depth > 5) new page.Alarm(ring, 9_000);
        else setTimeout(() => setAlarm(depth + 1));
      };
      setAlarm(0);
    });
    await tab.hide();
    await tab.until(() => 'hasRung' in globalThis, { withinMs: 15_000 });
  });

  it('B3d: a deadline without a node is on time after a chain of timers', async () => {
    await one.page.evaluate(async () => {
      const wait = () => new Promise((resolve) => setTimeout(resolve));
      void wait()
        .then(wait)
        .then(() => page.expire(2000))
        .then(() => Object.assign(globalThis, { hasExpired: true }));
    });
    await one.until(() => 'hasExpired' in globalThis, { withinMs: 15_000 });
  });

  it("W5: reconnects at its peer's request if workers are blocked", async () => {
    await strict.page.evaluate(() => {
      const policy = document.createElement('meta');
      policy.httpEquiv = 'Content-Security-Policy';
      policy.content = "worker-src 'none'";
      document.head.append(policy);
    });
    await Promise.all([node?.leave(), leaveIn(strict)]);
    // The tab joins first, so that it is the offerer.
    await joinIn(strict, 'tab', 'strict');
    await joinNode('node', 'strict');
    await untilLinked(strict, 'node');
    for (let round = 0; round < 2; round += 1) {
      await cut(strict);
      await untilLinked(strict, 'node', UNTHROTTLED_MS);
    }
  });
});

/** Closes all of a tab's connections, as a network change would. */
async function cut(tab: Tab): Promise<void> {
  await tab.page.evaluate(() => {
    for (const connection of page.connections.made) connection.close();
  });
  await tab.until(() => !page.nodes[0]?.members.some(({ link }) => link === 'direct'));
}

async function leaveIn(tab: Tab): Promise<void> {
  await tab.page.evaluate(async () => {
    page.end.abort();
    Object.assign(page, { end: new AbortController() });
    page.connections.isRefused = false;
    await Promise.all(page.nodes.splice(0).map((node) => node.leave()));
  });
}

async function untilLinked(tab: Tab, id: string, withinMs = 30_000): Promise<void> {
  const isLinked = (id?: string) =>
    page.nodes[0]?.members.find((member) => member.id === id)?.link === 'direct';
  await tab.until(isLinked, { args: [id], withinMs });
}

function linksOf(node: DoyenNode): string {
  return node.members.map(({ id, link }) => `${id} ${link}`).join();
}

function longestGapMs(timesMs: readonly number[]): number {
  return Math.max(...timesMs.slice(1).map((at, index) => at - (timesMs[index] ?? 0)));
}
