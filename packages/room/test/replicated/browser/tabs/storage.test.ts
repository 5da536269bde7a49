import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { launch } from '../../../../../../test-support/browsers/chromium.ts';
import { ChromiumFixture } from '../../../../../../test-support/browsers/chromium-fixture.ts';
import { Observer } from './observer.ts';
import type { ListPage, WriteKind } from './page.ts';

declare const page: ListPage;

describe('IndexedDB failures in Chromium', () => {
  const observer = new Observer();
  let browser: ChromiumFixture;
  const open = (id: string) => browser.open(observer.url(id));
  const outcomes = () => observer.all('wrote').map(({ outcome }) => outcome);
  const faults = () => observer.all('fault').map(({ code }) => code);

  beforeAll(async () => {
    browser = await ChromiumFixture.launch(observer.site.origin);
    return () => browser.close();
  });

  afterEach(async () => {
    observer.release();
    await browser.closeTabs();
    expect(observer.all('error')).toEqual([]);
  });

  async function writeBesideHungTab(kind: WriteKind): Promise<void> {
    const [one, two] = [await open('a'), await open('b')];
    await one.evaluate(() => page.hangInNextWrite());
    await one.evaluate((given) => page.startWrite(given), kind);
    await observer.untilHung();
    await two.evaluate((given) => page.startWrite(given), kind);
  }

  it.each(['journal', 'large journal entry', 'epoch counter'] as const)(
    'R15: a tab that hangs while writing the %s does not block another',
    async (kind) => {
      await writeBesideHungTab(kind);
      await observer.until('wrote');
      expect(outcomes()).toEqual(['ok']);
    },
  );

  it.each(['store', 'fence'] as const)(
    'a tab that hangs while writing the %s blocks another until it resumes, as documented',
    async (kind) => {
      await writeBesideHungTab(kind);
      await sleep(1000);
      expect(outcomes()).toEqual([]);
      observer.release();
      await observer.until('wrote', 2);
      expect(outcomes()).toEqual(['ok', 'ok']);
    },
  );

  it('R20: reports a tab that hangs while creating the database, and recovers when it closes', async () => {
    const [one, two] = [await open('a'), await open('b')];
    await one.evaluate(() => {
      const { open: openDatabase } = IDBFactory.prototype;
      IDBFactory.prototype.open = function (name, version) {
        const request = openDatabase.call(this, name, version);
        if (name.startsWith('doyen-journal'))
          request.addEventListener('upgradeneeded', () => page.hang());
        return request;
      };
      void page.read();
    });
    await observer.untilHung();
    await two.evaluate(() => void page.add('x'));
    await observer.until('fault');
    expect(faults()).toEqual(['storage-failed']);
    await one.close();
    expect(await two.evaluate(() => page.read())).toEqual(['x']);
  });

  it.each(['deleted', 'cleared'])(
    'R20: an open tab stores the state again if it is %s',
    async (how) => {
      const tab = await open('a');
      await tab.evaluate(() => page.add('x'));
      const session = await tab.context().newCDPSession(tab);
      const { origin } = observer.site;
      if (how === 'deleted') await tab.evaluate(() => page.deleteState());
      else await session.send('Storage.clearDataForOrigin', { origin, storageTypes: 'indexeddb' });
      await tab.evaluate(() => page.add('y'));
      expect(faults()).toEqual(['storage-failed']);
      await tab.close();
      expect(await (await open('b')).evaluate(() => page.read())).toEqual(['x', 'y']);
    },
  );

  it('starts over if the database is deleted after every tab has left', async () => {
    await (await open('a')).evaluate(() => page.add('x').then(page.leave).then(page.deleteState));
    expect(await (await open('b')).evaluate(() => page.read())).toEqual([]);
  });

  it('R20a: an action that exceeds the quota rejects, never takes effect, and blocks no other', async () => {
    const tab = await open('a');
    const session = await tab.context().newCDPSession(tab);
    const { origin } = observer.site;
    // The three empty databases already take over 200 kB.
    await session.send('Storage.overrideQuotaForOrigin', { origin, quotaSize: 500_000 });
    await tab.evaluate(() => page.add('x'));
    const large = Array.from({ length: 25_000 }, () => crypto.randomUUID()).join('');
    const follower = await open('b');
    const outcomes = await follower.evaluate(
      (items) =>
        Promise.all(
          items.map((item) =>
            page.add(item).then(
              () => 'added',
              ({ code, cause }) => `${code} ${cause?.name}`,
            ),
          ),
        ),
      ['y', large, 'z'],
    );
    expect(outcomes).toEqual(['added', 'storage-failed QuotaExceededError', 'added']);
    await session.send('Storage.overrideQuotaForOrigin', { origin });
    await tab.close();
    expect(await follower.evaluate(() => page.read())).toEqual(['x', 'y', 'z']);
    await follower.close();
    const reopened = await open('c');
    expect(await reopened.evaluate(() => page.read())).toEqual(['x', 'y', 'z']);
    await reopened.evaluate((item) => page.add(item), large);
  });

  it('R15: survives a crash and closing every tab over plain HTTP', async () => {
    const { insecureOrigin } = observer.site;
    const one = await browser.open(observer.url('a', 'writer', insecureOrigin));
    await observer.untilProgress('a');
    const two = await browser.open(observer.url('b', 'writer', insecureOrigin));
    expect(await two.evaluate(() => isSecureContext)).toBe(false);
    await observer.untilProgress('a', 'b');
    await browser.crash(one);
    await observer.untilProgress('b');
    await two.close();
    await browser.open(observer.url('c', 'reader', insecureOrigin));
    await observer.expectNothingLostOrDoubled();
  });

  it('R15: a leader can enter the back/forward cache, and catches up when it returns', async () => {
    const caching = await launch();
    onTestFinished(() => caching.close());
    const one = await caching.open(observer.url('a'));
    await one.evaluate(() => page.add('x'));
    await one.evaluate(() => void Object.assign(globalThis, { isOld: true }));
    await one.navigate(observer.site.origin);
    const two = await caching.open(observer.url('b'));
    await two.evaluate(() => page.add('y'));
    await two.close();
    // Chromium does this by itself once a page has been in the cache for about 30 s.
    await one.collectGarbage();
    await one.back();
    expect(await one.evaluate(() => 'isOld' in globalThis)).toBe(true);
    expect(await one.evaluate(() => page.read())).toEqual(['x', 'y']);
    expect(faults()).toEqual([]);
  });
});
