import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { TestBrowser } from '../../../../../../../test-support/browsers/browser.ts';
import * as chromium from '../../../../../../../test-support/browsers/chromium.ts';
import * as firefox from '../../../../../../../test-support/browsers/firefox.ts';
import * as webkit from '../../../../../../../test-support/browsers/webkit.ts';
import { repeatIf } from '../../../../../../../test-support/repeats.ts';
import { openSite, type Site } from '../../../../../../../test-support/site.ts';
import { ElectionObserver } from './election-observer.ts';
import type { ElectionPage, Report } from './page.ts';

declare const page: ElectionPage;

/** The troubleshooting guide also lists how these browsers differ. */
const BROWSERS = [
  { name: 'Chromium', launch: chromium.launch, isCached: true, hasFreeze: true, hasFiles: true },
  { name: 'Firefox', launch: firefox.launch, isCached: false, hasFreeze: false, hasFiles: true },
  { name: 'WebKit', launch: webkit.launch, isCached: true, hasFreeze: false, hasFiles: false },
];

// Both WebKitGTK and the lookup of a tab's process require Linux.
describe.runIf(process.platform === 'linux').each(BROWSERS)(
  'leader election among tabs in $name',
  ({ name, launch, isCached, hasFreeze, hasFiles }) => {
    let site: Site;
    let browser: TestBrowser;
    let cluster: ElectionObserver;
    let count = 0;
    let expectedFaults: string[];

    beforeAll(async () => {
      site = await openSite(new URL('page.ts', import.meta.url), {
        onPost: (report) => cluster.record(report as Report),
      });
      browser = await launch();
    });

    afterAll(async () => {
      await browser?.close();
      await site?.close();
    });

    beforeEach(() => {
      count += 1;
      expectedFaults = [];
      cluster = new ElectionObserver({ browser, origin: site.origin, name: `${name}-${count}` });
    });

    afterEach(async () => {
      const { faults, maxLeaders, timeline } = cluster;
      await browser.closeTabs();
      expect(faults).toEqual(expectedFaults);
      expect(maxLeaders, timeline).toBe(1);
    });

    it(
      'B5: twelve tabs that join concurrently agree on one leader',
      repeatIf(name !== 'Chromium'),
      async () => {
        const ids = Array.from({ length: 12 }, (_, index) => `t${index}`);
        const tabs = await Promise.all(ids.map((id) => browser.open(`${cluster.url(id)}&wait`)));
        await Promise.all(tabs.map((tab) => tab.evaluate(() => page.enter())));
        await cluster.until(() => cluster.ids.length === ids.length);
        const leader = () => ids.find((id) => cluster.view(id)?.leader === id);
        await cluster.until(() => leader() !== undefined);
        await cluster.led(leader() ?? '');
      },
    );

    it('B5, B8, E4: the next tab takes over when the leader closes or crashes', async () => {
      const { one, two, epoch } = await cluster.openThree();
      cluster.lose('one');
      await one.close();
      const second = await cluster.led('two');
      expect(second).toBeGreaterThan(epoch);
      cluster.lose('two');
      await two.kill();
      expect(await cluster.led('three')).toBeGreaterThan(second);
    });

    it('B7, X1: a hung leader is replaced, detects it immediately, and is fenced off', async () => {
      expectedFaults = ['fault leader-stalled'];
      const { one, two, three, epoch } = await cluster.openThree();
      expect(await one.evaluate(() => page.write())).toBe(`admitted ${epoch}`);
      const hanging = one.evaluate((ms) => page.hang(ms), HANG_MS);
      const next = await cluster.ledAbove(epoch, ['two', 'three']);
      expect(await hanging).toBe(false);
      expect(await cluster.led(next.id)).toBe(next.epoch);
      const timeOf = (id: string, type: string) =>
        cluster.log(id).find(({ event }) => event === type).atMs;
      expect(timeOf(next.id, 'begin')).toBeLessThan(timeOf('one', 'hung'));
      // The term's signal aborts before any other event fires.
      const events = cluster.log('one').map(({ event }) => event);
      expect(events.slice(events.indexOf('hung')).slice(0, 2)).toEqual(['hung', 'end']);
      const leader = next.id === 'two' ? two : three;
      expect(await leader.evaluate(() => page.write())).toBe(`admitted ${next.epoch}`);
      expect(await one.evaluate(() => page.write())).toBe(`stale ${epoch}`);
      await cluster.until(() => cluster.log('three').some(({ event }) => event === 'stale one'));
    });

    it(
      'E13: a leader can transfer leadership to a specific tab or resign',
      repeatIf(name !== 'Chromium'),
      async () => {
        const { one, three, epoch } = await cluster.openThree();
        await one.evaluate(() => page.transfer('three'));
        const second = await cluster.led('three');
        expect(second).toBeGreaterThan(epoch);
        await three.evaluate(() => page.resign());
        await cluster.until(() => ['one', 'two'].includes(cluster.view('three')?.leader ?? ''));
        expect(await cluster.led(cluster.view('three')?.leader ?? '')).toBeGreaterThan(second);
      },
    );

    it(
      'B1: direct messages and broadcasts reach their recipients in order',
      repeatIf(name !== 'Chromium'),
      async () => {
        const { one, two } = await cluster.openThree();
        await one.evaluate(() => page.send(1, 'two'));
        await one.evaluate(() => page.send(2));
        await two.evaluate(() => page.send(3));
        const heard = (id: string) =>
          cluster.log(id).flatMap(({ event }) => (event.includes(': ') ? [event] : []));
        await cluster.until(
          () => [...heard('one'), ...heard('two'), ...heard('three')].length === 5,
        );
        expect(heard('two')).toEqual(['one: 1', 'one: 2']);
        expect(heard('three').toSorted()).toEqual(['one: 2', 'two: 3']);
        expect(heard('one')).toEqual(['two: 3']);
      },
    );

    it.each(['closes', 'navigates away'])(
      'B2d, B2e: a tab that %s can still send from its own listeners, and then leaves',
      async (how) => {
        const one = await cluster.open('one');
        await one.evaluate(() => page.watchUnloading());
        const two = await browser.open(cluster.url('two'), { isVisible: true });
        const heard = () => cluster.log('one').map(({ event }) => event);
        await cluster.until(() => heard().includes('join two') && cluster.ids.length === 2);
        await two.evaluate(() => page.untilMembers(2));
        await two.evaluate(() => page.sendWhileUnloading());
        cluster.lose('two');
        await (how === 'closes' ? two.close() : two.navigate(`${site.origin}/`));
        await cluster.until(() => heard().includes('leave two'));
        const bytes = (prefix: string) =>
          heard()
            .flatMap((event) => (event.startsWith(prefix) ? [event.slice(prefix.length)] : []))
            .sort();
        if (name === 'Firefox' && how === 'closes') {
          // Closing a process's last tab aborts whichever listener is running, with or without
          // Doyen (`dom.abort_script_on_child_shutdown`). Only one that finished has surely sent
          // (B2e).
          expect(bytes('two: ')).toEqual(expect.arrayContaining(bytes('finished: ')));
        } else {
          expect(bytes('two: ')).toEqual(['1', '2']);
          // A broken control would let the Firefox check pass no matter what was lost.
          await cluster.until(() => bytes('finished: ').length === 2);
        }
      },
    );

    it(`B2: a leader that navigates away is replaced, and going back ${isCached ? 'restores it as a follower' : 'reloads it (browser-specific)'}`, async () => {
      const { one, epoch } = await cluster.openThree();
      await one.evaluate(() => void Object.assign(globalThis, { isOld: true }));
      await one.navigate(`${site.origin}/`);
      const next = await cluster.led('two', ['two', 'three']);
      expect(next).toBeGreaterThan(epoch);
      await one.back();
      expect(await one.evaluate(() => 'isOld' in globalThis)).toBe(isCached);
      await cluster.led('two');
    });

    it('B4: a duplicated tab is a separate member with its own key', async () => {
      const tab = await cluster.open('');
      const key = await tab.evaluate(() => page.tabKey());
      const copy = await browser.open(`${cluster.url('')}&wait`);
      // Duplicating a tab copies its sessionStorage.
      const stored = await tab.evaluate(() => ({ ...sessionStorage }));
      await copy.evaluate((values) => void Object.assign(sessionStorage, values), stored);
      expect(await copy.evaluate(() => page.tabKey())).not.toBe(key);
      await copy.evaluate(() => page.enter());
      await cluster.until(() => cluster.ids.length === 2);
      await cluster.led(cluster.ids[0] ?? '');
    });

    it(
      'B4: a copy keeps a key that it took while the original had navigated away',
      repeatIf(name !== 'Chromium'),
      async () => {
        const enter = async () => page.enter({ id: await page.tabKey() });
        const tab = await browser.open(`${cluster.url('')}&wait`);
        await tab.evaluate(enter);
        const key = await tab.evaluate(() => page.tabKey());
        await cluster.led(key, [key]);
        const stored = await tab.evaluate(() => ({ ...sessionStorage }));
        await tab.navigate(`${site.origin}/`);
        const copy = await browser.open(`${cluster.url('')}&wait`);
        await copy.evaluate((values) => void Object.assign(sessionStorage, values), stored);
        await copy.evaluate(enter);
        expect(await copy.evaluate(() => page.tabKey())).toBe(key);
        await tab.back();
        expect(await tab.evaluate(() => page.tabKey())).not.toBe(key);
        if (isCached) await expect.poll(() => tab.evaluate(() => page.state())).toBe('failed');
        await expect.poll(() => copy.evaluate(() => page.state())).toBe('joined');
      },
    );

    it('B5, E4: the epoch increases after the browser is killed and restarted', async () => {
      const profile = await mkdtemp(path.join(tmpdir(), 'doyen-profile-'));
      const epochs: number[] = [];
      for (const id of ['before', 'after']) {
        const started = await browser.start({ url: cluster.url(id), profile });
        try {
          epochs.push(await cluster.led(id, [id]));
        } finally {
          cluster.lose(id);
          await started.kill();
        }
      }
      await rm(profile, { recursive: true, force: true, maxRetries: 5 });
      expect(epochs[1]).toBeGreaterThan(epochs[0] ?? Number.POSITIVE_INFINITY);
    });

    it('B2: support for page freezing and OPFS is as documented (browser-specific)', async () => {
      const tab = await cluster.open('one');
      await cluster.led('one');
      const seen = await tab.evaluate(() => ({
        hasFreeze: 'onfreeze' in document,
        hasFiles: 'getDirectory' in (navigator.storage ?? {}),
      }));
      expect(seen).toEqual({ hasFreeze, hasFiles });
    });
  },
);

/** Several times as long as a failover. Only Chromium could block until the test releases it. */
const HANG_MS = 12_000;
