import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createSecret } from '@doyen/webrtc';
import { afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import type { TestBrowser, TestTab } from '../../../../../test-support/browsers/browser.ts';
import * as chromium from '../../../../../test-support/browsers/chromium.ts';
import {
  ChromiumFixture,
  EVENTUALLY,
} from '../../../../../test-support/browsers/chromium-fixture.ts';
import * as firefox from '../../../../../test-support/browsers/firefox.ts';
import { repeatIf } from '../../../../../test-support/repeats.ts';
import { bundleApp, Site } from '../../../../../test-support/site.ts';
import type { CopiesPage, Report, RoomOptions } from './page.ts';

declare const page: CopiesPage;

const NAMES = ['Chromium', 'Firefox'] as const;
type Name = (typeof NAMES)[number];

const join = (tab: TestTab, room: RoomOptions) => tab.evaluate((given) => page.join(given), room);
const add = (tab: TestTab, item: string) => tab.evaluate((given) => page.add(given), item);
const valueIn = (tab: TestTab) => tab.evaluate(() => page.value());
const faultsIn = (tab: TestTab) => tab.evaluate(() => page.faults());
const databasesIn = (tab: TestTab) => tab.evaluate(() => page.databases());

let reports: Report[];
const app = await bundleApp(new URL('page.ts', import.meta.url), {
  onPost: (body) => reports.push(body as Report),
});

describe.runIf(process.platform === 'linux')('saved copies', { timeout: 120_000 }, () => {
  const cluster = 'room';
  let browsers: Record<Name, TestBrowser>;
  let site: Site;

  beforeAll(async () => {
    browsers = { Chromium: await chromium.launch(), Firefox: await firefox.launch() };
    return () => Promise.all(NAMES.map((name) => browsers[name].close()));
  });

  // A new origin has empty storage.
  beforeEach(async () => {
    reports = [];
    site = await Site.listen(app);
    site.startSignaling();
  });

  afterEach(async () => {
    await Promise.all(NAMES.map((name) => browsers[name].closeTabs()));
    await site.close();
  });

  async function reload(tab: TestTab, room: RoomOptions): Promise<readonly string[]> {
    expect(await faultsIn(tab)).toEqual([]);
    await tab.navigate(`${site.origin}/?${crypto.randomUUID()}`);
    return join(tab, room);
  }

  it('R21: a room outlives one reload, reloading everyone, and a night', async () => {
    const room = { cluster, secret: createSecret() };
    const host = await browsers.Chromium.open(site.origin);
    const guest = await browsers.Firefox.open(site.origin);
    await join(host, room);
    await add(host, 'a');
    expect(await reload(host, room)).toEqual(['a']);
    expect(await join(guest, room)).toEqual(['a']);
    await add(guest, 'b');
    await Promise.all([reload(host, room), reload(guest, room)]);
    await add(guest, 'c');
    await expect.poll(() => valueIn(host), EVENTUALLY).toEqual(['a', 'b', 'c']);
    await host.close();
    await add(guest, 'd');
    await guest.close();

    const morning = { ...room, hoursLater: 12 };
    const early = await browsers.Chromium.open(site.origin);
    expect(await join(early, morning)).toEqual(['a', 'b', 'c']);
    await add(early, 'e');
    const late = await browsers.Firefox.open(site.origin);
    await join(late, morning);
    for (const tab of [early, late]) {
      await expect
        .poll(async () => [...(await valueIn(tab))].sort(), EVENTUALLY)
        .toEqual([...'abcde']);
      expect(await faultsIn(tab)).toEqual([]);
    }
  });

  describe.each(NAMES)('in %s', (name) => {
    it(
      'R26: forget() and persist: false leave no database, and a sibling carries on',
      repeatIf(name !== 'Chromium'),
      async () => {
        const tab = await browsers[name].open(site.origin);
        const sibling = await browsers[name].open(site.origin);
        await join(sibling, { cluster });
        await join(tab, { cluster });
        await add(tab, 'a');
        await expect.poll(() => valueIn(sibling), EVENTUALLY).toEqual(['a']);
        await tab.evaluate(() => page.forget());
        await add(sibling, 'b');
        expect(await faultsIn(tab)).toEqual([]);
        await tab.close();
        expect(await reload(sibling, { cluster })).toEqual(['a', 'b']);
        await sibling.evaluate(() => page.forget());
        expect(await databasesIn(sibling)).toEqual([]);

        expect(await reload(sibling, { cluster })).toEqual([]);
        await add(sibling, 'c');
        expect(await reload(sibling, { cluster, persist: false })).toEqual([]);
        await add(sibling, 'd');
        await expect.poll(() => databasesIn(sibling), EVENTUALLY).toEqual([]);
        expect(await faultsIn(sibling)).toEqual([]);
      },
    );

    it('R26a: after forgetAll(), only a room that is opened later saves', async () => {
      const logout = await browsers[name].open(site.origin);
      const tab = await browsers[name].open(site.origin);
      await join(tab, { cluster });
      await add(tab, 'a');
      await logout.evaluate(() => page.forgetAll());
      await add(tab, 'b');
      await expect.poll(() => databasesIn(tab), EVENTUALLY).toEqual(['doyen-journal/copies']);
      expect(await reload(tab, { cluster })).toEqual([]);
      await add(tab, 'c');
      expect(await reload(tab, { cluster })).toEqual(['c']);
    });

    it(
      'R21: loses nothing when the browser is killed under load',
      repeatIf(name !== 'Chromium'),
      async () => {
        const profile = await mkdtemp(path.join(tmpdir(), 'doyen-profile-'));
        onTestFinished(() => rm(profile, { recursive: true, force: true, maxRetries: 5 }));
        const run = async (role: string, isDone: () => boolean) => {
          const browser = await browsers[name].start({ url: `${site.origin}/#${role}`, profile });
          try {
            await expect.poll(isDone, { timeout: 60_000 }).toBe(true);
          } finally {
            await browser.kill();
          }
        };
        const read = () => reports.find((report) => 'read' in report)?.read;
        await run('writer', () => reports.length >= 50);
        await run('reader', () => read() !== undefined);
        const added = reports.flatMap((report) => ('added' in report ? report.added : []));
        expect(read()?.slice(0, added.length)).toEqual(added);
      },
    );
  });

  it('R27, R28: rooms with different secrets stay apart, and unused ones expire', async () => {
    const [one, two] = [createSecret(), createSecret()];
    const tab = await browsers.Chromium.open(site.origin);
    await join(tab, { cluster, secret: one });
    await add(tab, 'one');
    expect(await reload(tab, { cluster })).toEqual([]);
    // A page that ends in the middle of its first write can leave an empty database that is not
    // listed.
    await tab.evaluate(() => page.fail());
    expect(await reload(tab, { cluster, secret: two })).toEqual([]);
    await add(tab, 'two');
    expect(await reload(tab, { cluster, secret: one, hoursLater: 20 * 24 })).toEqual(['one']);
    await add(tab, 'again');
    // One for each room, and their index.
    expect(await databasesIn(tab)).toHaveLength(4);
    await reload(tab, { cluster, secret: one, hoursLater: 31 * 24 });
    await expect.poll(() => databasesIn(tab), EVENTUALLY).toHaveLength(3);
    expect(await valueIn(tab)).toEqual(['one', 'again']);
    expect(await reload(tab, { cluster, secret: two, hoursLater: 365 * 24 })).toEqual(['two']);
    expect(await reload(tab, { cluster, hoursLater: 365 * 24 })).toEqual([]);
    await add(tab, 'public');
    expect(await reload(tab, { cluster, secret: createSecret() })).toEqual([]);
  });

  it('R29b: asks before a reload would lose a call that does not fit, and not afterward', async () => {
    const browser = await ChromiumFixture.launch(site.origin);
    onTestFinished(() => browser.close());
    const { origin } = site;
    const tab = await browser.open();
    const session = await tab.context().newCDPSession(tab);
    const large = Array.from({ length: 5000 }, () => crypto.randomUUID()).join('');
    const dialogs: string[] = [];
    tab.on('dialog', (dialog) => void dialog.dismiss().then(() => dialogs.push(dialog.type())));

    await session.send('Storage.overrideQuotaForOrigin', { origin, quotaSize: 100_000 });
    await tab.evaluate((room) => page.join(room), { cluster });
    await tab.evaluate((given) => page.add(given), large);
    await tab.evaluate(() => void setTimeout(() => location.reload()));
    await expect.poll(() => dialogs, EVENTUALLY).toEqual(['beforeunload']);

    await session.send('Storage.overrideQuotaForOrigin', { origin });
    await expect
      .poll(() => tab.evaluate((text) => page.isStored(text), large), EVENTUALLY)
      .toBe(true);
    await tab.evaluate(() => page.add('small'));
    // Until the page has seen the outage end, a call resolves before it is saved, and so prompts.
    const wouldLeave = () => dispatchEvent(new Event('beforeunload', { cancelable: true }));
    await expect.poll(() => tab.evaluate(wouldLeave), EVENTUALLY).toBe(true);
    await browser.load(tab);
    expect(await tab.evaluate((room) => page.join(room), { cluster })).toEqual([large, 'small']);
    expect(dialogs).toHaveLength(1);
  });

  it('R29: reports full, evicted and corrupt storage, and saves again afterward', async () => {
    const browser = await ChromiumFixture.launch(site.origin);
    onTestFinished(() => browser.close());
    const { origin } = site;
    const tab = await browser.open();
    const session = await tab.context().newCDPSession(tab);
    const enter = () => tab.evaluate((room) => page.join(room), { cluster });
    const push = (item: string) => tab.evaluate((given) => page.add(given), item);
    const takeFaults = () => tab.evaluate(() => [...new Set(page.faults().splice(0))]);
    const large = Array.from({ length: 5000 }, () => crypto.randomUUID()).join('');

    await session.send('Storage.overrideQuotaForOrigin', { origin, quotaSize: 100_000 });
    await enter();
    await push(large);
    expect(await takeFaults()).toEqual(['storage-failed']);
    await session.send('Storage.overrideQuotaForOrigin', { origin });
    const isStored = () => tab.evaluate((text) => page.isStored(text), large);
    await expect.poll(isStored, EVENTUALLY).toBe(true);
    await browser.load(tab);
    expect(await enter()).toEqual([large]);

    await push('a');
    await session.send('Storage.clearDataForOrigin', { origin, storageTypes: 'indexeddb' });
    await push('b');
    expect(await takeFaults()).toEqual(['storage-failed']);
    await browser.load(tab);
    expect(await enter()).toEqual([large, 'a', 'b']);

    await browser.load(tab);
    await tab.evaluate(() => page.corrupt());
    await enter();
    await push('c');
    expect(await takeFaults()).toEqual(['storage-corrupt']);
    await browser.load(tab);
    expect(await enter()).toEqual(['c']);
    expect(await takeFaults()).toEqual([]);
  });
});
