import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { TestBrowser, TestTab } from '../../../../../../test-support/browsers/browser.ts';
import * as chromium from '../../../../../../test-support/browsers/chromium.ts';
import * as firefox from '../../../../../../test-support/browsers/firefox.ts';
import * as webkit from '../../../../../../test-support/browsers/webkit.ts';
import { repeatIf } from '../../../../../../test-support/repeats.ts';
import { Observer } from './observer.ts';
import type { ListPage } from './page.ts';

declare const page: ListPage;

const BROWSERS = [
  { name: 'Chromium', launch: chromium.launch, spinMs: 0 },
  { name: 'Firefox', launch: firefox.launch, spinMs: 15_000 },
  { name: 'WebKit', launch: webkit.launch, spinMs: 0 },
];

describe.each(BROWSERS)(
  'replicated() among tabs in $name',
  { timeout: 120_000 },
  ({ name, launch, spinMs }) => {
    const observer = new Observer();
    let browser: TestBrowser;

    beforeAll(async () => {
      browser = await launch();
      return () => browser.close();
    });

    afterEach(async () => {
      observer.release();
      await browser.closeTabs();
    });

    it('R2: indexedDbStore() holds the journal contract', async () => {
      const tab = await browser.open(observer.url('a'));
      const results = await tab.evaluate(() => page.runContract());
      expect(results.length).toBeGreaterThan(10);
      expect(results.filter(({ error }) => error)).toEqual([]);
    });

    it(
      'R15: loses nothing when leaders hang in mid-write, close and crash under load',
      repeatIf(name === 'WebKit'),
      async () => {
        const tabs = new Map<string, TestTab>();
        for (const id of ['a', 'b', 'c'])
          tabs.set(id, await browser.open(observer.url(id, 'writer')));
        await observer.untilProgress(...tabs.keys());

        const hung = observer.leader;
        await tabs
          .get(hung)
          ?.evaluate((ms) => void setTimeout(page.hangInNextWrite, 100, ms), spinMs);
        await observer.untilHung();
        // WebKit needs the page's main thread to commit, so there the others have to wait.
        if (name === 'WebKit') await sleep(5000);
        else await observer.untilProgress(...[...tabs.keys()].filter((id) => id !== hung));
        expect(observer.all('resumed')).toEqual([]);
        observer.release();
        await observer.untilProgress(...tabs.keys());

        // In WebKit a crash ends the driver's session, and its storage with it.
        for (const fault of ['close', name === 'WebKit' ? 'close' : 'kill'] as const) {
          const { leader } = observer;
          await tabs.get(leader)?.[fault]();
          expect(tabs.delete(leader)).toBe(true);
          await observer.untilProgress(...tabs.keys());
        }
        for (const tab of tabs.values()) await tab.close();
        await browser.open(observer.url('d', 'reader'));
        await observer.expectNothingLostOrDoubled();
      },
    );

    it('R15: loses nothing when the browser is killed under load', async () => {
      const profile = await mkdtemp(path.join(tmpdir(), 'doyen-profile-'));
      onTestFinished(() => rm(profile, { recursive: true, force: true, maxRetries: 5 }));
      const before = await browser.start({ url: observer.url('a', 'writer'), profile });
      await observer.until('added', 100).finally(() => before.kill());
      const after = await browser.start({ url: observer.url('b', 'reader'), profile });
      await observer.expectNothingLostOrDoubled().finally(() => after.kill());
    });
  },
);
