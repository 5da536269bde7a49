import type { Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { ChromiumFixture } from '../../../../../../test-support/browsers/chromium-fixture.ts';
import type { Baseline } from '../../../../../../test-support/in-page/baseline.ts';
import type { Site } from '../../../../../../test-support/site.ts';
import type { TestPage } from './app/main.ts';
import { serveApp } from './serve-app.ts';

declare const page: TestPage;
declare const baseline: Baseline;

/** A generous timeout for loaded machines. */
const WITHIN = { timeout: 30_000, interval: 20, polling: 20 };

describe('tabs in Chromium', () => {
  let site: Site;
  let chromium: ChromiumFixture;

  beforeAll(async () => {
    site = await serveApp();
    chromium = await ChromiumFixture.launch(site.origin);
  });

  afterAll(async () => {
    await chromium.close();
    await site.close();
  });

  afterEach(async () => {
    await chromium.closeTabs();
    expect(chromium.pageErrors.splice(0)).toEqual([]);
  });

  async function enter(id: string, startedAt: number, url?: string): Promise<Page> {
    const tab = await chromium.open(url);
    await tab.evaluate((options) => page.enter({ cluster: 'c', ...options }), { id, startedAt });
    return tab;
  }

  /** Waits for `leader` to lead and returns the epoch. */
  async function untilLed(tab: Page, leader: string, memberCount?: number): Promise<number> {
    await tab.waitForFunction(
      ([id, count]) => {
        const [node] = page.nodes;
        const isWhole = count === undefined || node?.members.length === count;
        return node?.leadership.current?.id === id && isWhole;
      },
      [leader, memberCount] as const,
      WITHIN,
    );
    return tab.evaluate(() => page.nodes[0]?.leadership.epoch ?? 0);
  }

  const logOf = (tab: Page) => tab.evaluate(() => page.log);

  it('B1: twelve tabs opened concurrently agree on one leader', async () => {
    const opened = await Promise.all(Array.from({ length: 12 }, () => chromium.open()));
    await Promise.all(
      opened.map((tab, index) =>
        tab.evaluate((id) => page.enter({ cluster: 'c', id }), `t${index}`),
      ),
    );
    const isWhole = () => page.nodes[0]?.members.length === 12 && page.nodes[0].leadership.current;
    await Promise.all(opened.map((tab) => tab.waitForFunction(isWhole, undefined, WITHIN)));
    const seen = () => {
      const leadership = page.nodes[0]?.leadership;
      return `${leadership?.current?.id} ${leadership?.epoch}`;
    };
    const views = async () => new Set(await Promise.all(opened.map((tab) => tab.evaluate(seen))));
    await expect.poll(async () => (await views()).size, WITHIN).toBe(1);
    const logs = await Promise.all(opened.map(logOf));
    // On a busy machine a tab may be suspected, but it must not be reported as having left.
    expect(logs.flat().filter((line) => line.startsWith('leave'))).toEqual([]);
  });

  it('B1: a closed tab is removed without being suspected first', async () => {
    const leader = await enter('leader', 1);
    const heir = await enter('heir', 2);
    const epoch = await untilLed(heir, 'leader', 2);
    await leader.close({ runBeforeUnload: true });
    expect(await untilLed(heir, 'heir', 1)).toBeGreaterThan(epoch);
    // Chromium allows half a second for unloading. On a busy machine the leave message may not be
    // sent in time, and only the lock release is observed.
    expect((await logOf(heir)).at(-2)).toMatch(/^(leave|gone) leader$/);
  });

  it('B1: a crashed tab is removed immediately, without being suspected first', async () => {
    const leader = await enter('leader', 1);
    const heirs = [await enter('heir', 2), await enter('other', 3)];
    for (const heir of heirs) await untilLed(heir, 'leader', 3);
    await chromium.crash(leader);
    for (const heir of heirs) {
      await untilLed(heir, 'heir', 2);
      const log = await logOf(heir);
      expect(log).toContain('gone leader');
      expect(log.filter((line) => line.startsWith('suspect'))).toEqual([]);
    }
  });

  it('B1: frames and workers can join; a removed frame leaves, and a terminated worker is gone', async () => {
    const tab = await enter('tab', 1);
    await tab.evaluate(async () => {
      const frame = document.createElement('iframe');
      frame.src = location.href;
      document.body.append(frame);
      await new Promise((resolve) => frame.addEventListener('load', resolve, { once: true }));
      const inside = (frame.contentWindow as unknown as { page: typeof page }).page;
      await inside.enter({ cluster: 'c', id: 'frame', startedAt: 2 });
      const worker = new Worker('/worker.js');
      worker.postMessage({ cluster: 'c', id: 'worker', startedAt: 3 });
      const told = new Promise((resolve) => {
        worker.addEventListener('message', ({ data }) => data === 'tab' && resolve(data));
      });
      Object.assign(globalThis, { frame, worker, told });
    });
    await untilLed(tab, 'tab', 3);
    await tab.evaluate('told');
    await tab.evaluate('frame.remove()');
    await untilLed(tab, 'tab', 2);
    await tab.evaluate('worker.terminate()');
    await untilLed(tab, 'tab', 1);
    const ends = (await logOf(tab)).filter((line) => !line.startsWith('leader'));
    expect(ends).toEqual(['leave frame', 'gone worker']);
  });

  it('B2: a page releases its lock in the back/forward cache and rejoins when restored', async () => {
    const tab = await enter('tab', 1);
    const other = await enter('other', 2);
    await untilLed(tab, 'tab', 2);
    await untilLed(other, 'tab', 2);
    const held = () =>
      other.evaluate(async () => (await navigator.locks.query()).held?.map(({ name }) => name));
    expect(await held()).toHaveLength(2);
    // Pages never enter the back/forward cache under Playwright, so fake the events.
    const tell = (type: string) =>
      tab.evaluate(
        (name) => dispatchEvent(new PageTransitionEvent(name, { persisted: true })),
        type,
      );
    await tell('pagehide');
    await other.waitForFunction(() => page.nodes[0]?.leadership.isSelf, undefined, WITHIN);
    await expect.poll(held, WITHIN).toHaveLength(1);
    await tell('pageshow');
    await untilLed(tab, 'other', 2);
    await untilLed(other, 'other', 2);
    expect(await held()).toHaveLength(2);
  });

  it('B3: a hidden page uses worker timers, falling back to setTimeout if workers are blocked', async () => {
    for (const [path, faults] of [
      ['/', []],
      ['/strict', ['no-worker-timers']],
    ] as const) {
      const tab = await chromium.open(site.origin + path);
      // Playwright never hides or throttles a page, so fake the visibility state. When a worker is
      // available, also stub setTimeout so that it never fires.
      const seen = await tab.evaluate(async (isPlain) => {
        const reported: string[] = [];
        const node = await page.join({ cluster: 'timers', transport: page.broadcastChannel() });
        node.addEventListener('fault', ({ code }) => reported.push(code));
        Object.defineProperty(document, 'visibilityState', { value: 'hidden' });
        const plain = globalThis.setTimeout;
        if (!isPlain) Object.assign(globalThis, { setTimeout: () => 0 });
        await new Promise<void>((resolve) => node.engine.platform.alarm(resolve, 20));
        Object.assign(globalThis, { setTimeout: plain });
        if (isPlain) await new Promise((resolve) => setTimeout(resolve, 100));
        await node.leave();
        return reported;
      }, faults.length > 0);
      expect(seen).toEqual(faults);
    }
  });

  it('B4: a tab key survives a reload, and a duplicated tab gets a new key', async () => {
    const tab = await chromium.open();
    const keyOf = (of: Page) => of.evaluate(() => page.tabKey());
    const key = await keyOf(tab);
    expect(await keyOf(tab)).toBe(key);
    await chromium.load(tab);
    expect(await keyOf(tab)).toBe(key);
    // A popup inherits a copy of sessionStorage, just like a duplicated tab.
    const opening = tab.waitForEvent('popup');
    await tab.evaluate(() => void open(location.href));
    const copy = await opening;
    await copy.waitForFunction(() => 'page' in globalThis);
    expect(await copy.evaluate(() => sessionStorage.getItem('doyen/tab-key'))).toBe(key);
    const otherKey = await keyOf(copy);
    expect(otherKey).not.toBe(key);
    await Promise.all([chromium.load(tab), chromium.load(copy)]);
    expect([await keyOf(tab), await keyOf(copy)]).toEqual([key, otherKey]);
  });

  it('B4: a tab and its frame keep separate keys across a reload', async () => {
    const tab = await chromium.open();
    const keysOf = () =>
      tab.evaluate(async () => {
        const frame = document.createElement('iframe');
        frame.src = location.href;
        document.body.append(frame);
        await new Promise((resolve) => frame.addEventListener('load', resolve, { once: true }));
        const inside = (frame.contentWindow as unknown as { page: typeof page }).page;
        return [await page.tabKey(), await inside.tabKey()];
      });
    const keys = await keysOf();
    expect(new Set(keys).size).toBe(2);
    await chromium.load(tab);
    expect(await keysOf()).toEqual(keys);
  });

  it('B4: browserKey() works even if other code created its database empty', async () => {
    const tab = await chromium.open();
    await tab.evaluate(async () => {
      const opening = indexedDB.open('doyen-browser-key');
      await new Promise((resolve) => opening.addEventListener('success', resolve));
      opening.result.close();
    });
    expect(await tab.evaluate(() => page.browserKey())).toMatch(/^[0-9a-z]{21}$/);
  });

  it('B4, B6: all tabs and workers share one browser key, even on plain HTTP', async () => {
    const url = site.insecureOrigin;
    const opened = await Promise.all(Array.from({ length: 4 }, () => chromium.open(url)));
    const keys = await Promise.all(opened.map((tab) => tab.evaluate(() => page.browserKey())));
    expect(keys[0]).toMatch(/^[0-9a-z]{21}$/);
    const [tab, ...others] = opened as [Page, ...Page[]];
    const inWorker = await tab.evaluate(() => {
      const worker = new Worker('/worker.js');
      worker.postMessage('browserKey');
      return new Promise((resolve) => worker.addEventListener('message', (e) => resolve(e.data)));
    });
    await Promise.all(others.map((other) => other.close()));
    await chromium.load(tab, url);
    const later = await tab.evaluate(() => page.browserKey());
    expect(new Set([...keys, inWorker, later]).size).toBe(1);
    const stranger = await chromium.open(url, 'another');
    expect(await stranger.evaluate(() => page.browserKey())).not.toBe(later);
  });

  it('B6: an insecure page elects a leader without locks, reports a fault, and rejects tabKey()', async () => {
    const url = site.insecureOrigin;
    const one = await enter('one', 1, url);
    const two = await enter('two', 2, url);
    expect(await one.evaluate(() => isSecureContext)).toBe(false);
    const epoch = await untilLed(two, 'one', 2);
    await expect
      .poll(async () => (await logOf(one)).includes('fault no-web-locks'), WITHIN)
      .toBe(true);
    const refused = await one.evaluate(() => page.tabKey().catch(({ code }) => code));
    expect(refused).toBe('unsupported');
    await one.close({ runBeforeUnload: true });
    expect(await untilLed(two, 'two', 1)).toBeGreaterThan(epoch);
    expect(await logOf(two)).toContain('leave one');
  });

  it('B1: joining and leaving fifty times leaks no locks, channels, timers, workers or listeners', async () => {
    const other = await enter('other', 1);
    const tab = await chromium.open();
    await tab.evaluate(() => page.countPlatform());
    const counts = () => tab.evaluate(() => baseline.counts());
    const before = await counts();
    for (let round = 0; round < 50; round += 1) {
      await tab.evaluate(async (id) => {
        await page.enter({ cluster: 'c', id });
        await page.nodes[0]?.ready();
        await page.nodes.pop()?.leave();
      }, `n${round}`);
    }
    await expect.poll(counts, WITHIN).toEqual(before);
    await untilLed(other, 'other', 1);
    const { held, pending } = await other.evaluate(() => navigator.locks.query());
    expect([held?.length, pending?.length]).toEqual([1, 0]);
  });

  it('M7: joining, aborting and rejoining in the same tick adds one member', async () => {
    const other = await enter('other', 1);
    const tab = await chromium.open();
    const refusal = await tab.evaluate(async () => {
      const first = new AbortController();
      const { signal } = first;
      const joining = page.join({
        cluster: 'c',
        id: 'first',
        transport: page.broadcastChannel(),
        signal,
      });
      const refused = joining.then(String, ({ name }) => name);
      first.abort();
      await page.enter({ cluster: 'c', id: 'second', startedAt: 2 });
      return refused;
    });
    expect(refusal).toBe('AbortError');
    await untilLed(tab, 'other', 2);
    await untilLed(other, 'other', 2);
    const { held } = await other.evaluate(() => navigator.locks.query());
    expect(held).toHaveLength(2);
  });

  it('B1: tabs in two browsers agree on the members and the leader', async () => {
    const join = async (id: string, startedAt: number, profile: string): Promise<Page> => {
      const tab = await chromium.open(site.origin, profile);
      await tab.evaluate(
        ({ signaling, ...options }) => {
          const transport = page.combine(
            page.broadcastChannel(),
            page.webrtc({ signaling, secret: 'none' }),
          );
          return page.enter({ cluster: 'wide', transport, ...options });
        },
        { id, startedAt, signaling: site.signaling },
      );
      return tab;
    };
    const [a1, a2] = [await join('a1', 1, 'a'), await join('a2', 2, 'a')];
    const [b1, b2] = [await join('b1', 3, 'b'), await join('b2', 4, 'b')];
    for (const tab of [a1, a2, b1, b2]) await untilLed(tab, 'a1', 4);
    await chromium.crash(a1);
    const epochs = await Promise.all([a2, b1, b2].map((tab) => untilLed(tab, 'a2')));
    expect(new Set(epochs).size).toBe(1);
    // The other browser only suspects the crashed tab at this point.
    expect(await a2.evaluate(() => page.nodes[0]?.members.map(({ id }) => id))).toEqual([
      'a2',
      'b1',
      'b2',
    ]);
    await a2.close({ runBeforeUnload: true });
    for (const tab of [b1, b2]) await untilLed(tab, 'b1');
  });
});
