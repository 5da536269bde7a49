import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  type Chromium,
  launchChromium,
  type Tab,
} from '../../../../../../test-support/browsers/lifecycle-chromium.ts';
import { openSite, type Site } from '../../../../../../test-support/site.ts';
import type { TestPage } from './app/main.ts';

declare const page: TestPage;
/** Timestamps of the messages sent by the page's node. */
declare const sentAtMs: number[];

/** A node sends one ping and one acknowledgment per second. */
const BEATS = 10;
const BEATS_WITHIN_MS = 10_000;

describe('hidden tabs whose timers are throttled to once a minute', { timeout: 120_000 }, () => {
  let browser: Chromium;
  let site: Site;

  beforeAll(async () => {
    [browser, site] = await Promise.all([
      launchChromium(),
      openSite(new URL('app/main.ts', import.meta.url)),
    ]);
  }, 60_000);

  afterAll(async () => {
    await browser?.close();
    await site?.close();
  });

  /** Opens a hidden tab that runs a node and a chain of timers, which Chromium throttles. */
  async function enterHidden(id: string, beside?: Tab): Promise<Tab> {
    const tab = await browser.open(site.origin, beside);
    await tab.until(() => 'page' in globalThis);
    await tab.page.evaluate(async (name) => {
      const sentAtMs: number[] = [];
      const inner = page.broadcastChannel();
      const transport: typeof inner = {
        start: (handler, options) => inner.start(handler, options),
        send(...message) {
          sentAtMs.push(performance.now());
          return inner.send(...message);
        },
        close: () => inner.close(),
      };
      Object.assign(globalThis, { sentAtMs });
      await page.enter({ cluster: 'hidden', id: name, transport });
    }, id);
    await tab.tick();
    await tab.hide();
    return tab;
  }

  /** Waits for the tab to send `BEATS` more messages, counting both pings and replies. */
  async function untilBeating(tab: Tab): Promise<void> {
    const from = await tab.page.evaluate(() => performance.now());
    const hasSent = (since: string, count: string) =>
      sentAtMs.filter((at) => at > Number(since)).length >= Number(count);
    await tab.until(hasSent, { withinMs: BEATS_WITHIN_MS, args: [`${from}`, `${BEATS}`] });
  }

  it('B3: keep their heartbeat rate over a custom transport, and do not suspect each other', async () => {
    const one = await enterHidden('one');
    const two = await enterHidden('two', one);
    const hidden = [one, two];
    await Promise.all(hidden.map((tab) => tab.untilThrottled()));
    await Promise.all(hidden.map(untilBeating));
    const logs = await Promise.all([one, two].map((tab) => tab.page.evaluate(() => page.log)));
    expect(logs.flat().filter((line) => !line.startsWith('leader'))).toEqual([]);
    expect(browser.pageErrors).toEqual([]);
  });
});
