// A disk that is full or wiped, and a user who has a lot on it.

import { describe, expect, it } from 'vitest';
import type { Tab } from '../../../../../test-support/browsers/lifecycle-chromium.ts';
import { repeatIf } from '../../../../../test-support/repeats.ts';
import { setUpChromiumHomes } from './chromium.ts';
import { eventually, expectToStay, type Home, IDLE, untilStored } from './home.ts';
import { randomWord } from './words.ts';

const start = setUpChromiumHomes();

describe('a full disk', () => {
  // A `QuotaExceededError` can have an empty message.
  const FULL = { ...IDLE, storageError: expect.stringMatching(/quota|full/i) };
  const TOO_MUCH = 3_000_000;

  it('Y77: is reported, and edits are uploaded from memory, even after closing', async () => {
    const home = await start();
    await limitQuota(home);
    const [leader, tab] = [await home.tab(), await home.tabWith('list')];
    home.goOffline();

    const large = await tab.paste('list', TOO_MUCH);
    await tab.type('list', 'cheese');
    await eventually(tab.snapshot).toEqual({ ...FULL, notUploaded: ['list'] });
    expect(await tab.wouldWarnOnLeaving()).toBe(true);
    await tab.close('list');
    await eventually(leader.snapshot).toEqual({ ...FULL, notUploaded: ['list'] });

    home.goOnline();
    await eventually(tab.snapshot).toMatchObject({ notUploaded: [] });
    expect(await home.wordsOnServer('list')).toEqual([large, 'cheese']);
    expect(await tab.wouldWarnOnLeaving()).toBe(false);
  });

  it('Y77: gets the edits that it rejected once there is room', async () => {
    const home = await start();
    const makeRoom = await limitQuota(home);
    const tab = await home.tabWith('list');
    home.goOffline();
    const large = await tab.paste('list', TOO_MUCH);
    await eventually(tab.snapshot).toEqual({ ...FULL, notUploaded: ['list'] });

    await makeRoom();
    await tab.type('list', 'cheese');
    await eventually(tab.snapshot).toEqual({ ...IDLE, notUploaded: ['list'] });
    expect(await tab.wouldWarnOnLeaving()).toBe(false);
    await home.release(tab).close();

    expect(await (await home.tab()).open('list')).toEqual([large, 'cheese']);
  });

  it('Y77: leaves a document that does not fit in notDownloaded', async () => {
    const home = await start();
    const makeRoom = await limitQuota(home);
    await home.writeOnServer({ photos: randomWord(TOO_MUCH), list: 'bread' });
    const tab = await home.tab();
    await tab.keepOffline({ photos: 1, list: 1 });
    await eventually(tab.snapshot).toEqual({ ...FULL, notDownloaded: ['photos'] });

    await makeRoom();
    await eventually(tab.snapshot).toEqual(IDLE);
    home.goOffline();
    expect(await tab.read(['photos', 'list'])).toEqual({
      photos: [`${TOO_MUCH} letters`],
      list: ['bread'],
    });
  });

  it('Y77: does not stop remove() or forget()', async () => {
    const home = await start();
    const setQuota = await limitQuota(home);
    const [leader, tab] = [await home.tabWith('list'), await home.tabWith('list')];
    home.goOffline();
    await tab.jot({ ideas: 'kayak' });
    await tab.type('list', 'cheese');
    await untilStored(tab, ['cheese']);
    await setQuota(1);
    await tab.paste('list', TOO_MUCH);
    await eventually(tab.snapshot).toEqual({ ...FULL, notUploaded: ['ideas', 'list'] });

    await leader.remove('list');
    await eventually(() => tab.isClosed('list')).toBe(true);
    await eventually(tab.snapshot).toMatchObject({ notUploaded: ['ideas'] });
    expect(await tab.isOnDisk('cheese')).toBe(false);
    await tab.forget({ discardEdits: true });
    expect(await tab.isOnDisk('kayak')).toBe(false);
  });

  /** Chromium remembers how much room a site had, so this has to precede the first write. */
  async function limitQuota(home: Home<Tab>): Promise<(bytes?: number) => Promise<unknown>> {
    const session = await (await home.blankTab()).driver.page.createCDPSession();
    const { origin } = home.server;
    const setQuota = (quotaSize = 100 * TOO_MUCH) =>
      session.send('Storage.overrideQuotaForOrigin', { origin, quotaSize });
    await setQuota(TOO_MUCH / 2);
    return setQuota;
  }
});

describe('cleared site data', () => {
  it('Y78: open documents stay, and only those with edits are stored again, whole', async () => {
    const home = await start();
    await home.writeOnServer({ list: 'bread', diary: 'rain' });
    const [leader, tab] = [await home.tabWith('list'), await home.tabWith('list')];
    await tab.open('diary');
    await untilStored(tab, ['bread', 'rain']);
    home.goOffline();
    await tab.type('list', 'cheese');
    await eventually(() => leader.words('list')).toEqual(['bread', 'cheese']);
    await untilStored(tab, ['cheese']);

    await clearSiteData(home, leader.driver);
    await untilStored(tab, ['bread', 'cheese']);
    // Clearing is often a logout, which writing everything back would undo.
    await expectToStay(() => tab.isOnDisk('rain'), false);
    expect(await tab.words('diary')).toEqual(['rain']);
    await eventually(tab.snapshot).toEqual({ ...IDLE, notUploaded: ['list'] });

    await tab.type('diary', 'sun');
    await untilStored(tab, ['rain', 'sun']);
    for (const each of [leader, tab]) await home.release(each).close();

    const later = await home.tab();
    const words = { list: ['bread', 'cheese'], diary: ['rain', 'sun'] };
    expect(await later.read(['list', 'diary'])).toEqual(words);
    home.goOnline();
    await eventually(later.snapshot).toEqual(IDLE);
    expect(await home.wordsOnServer('list')).toEqual(words.list);
    expect(await home.wordsOnServer('diary')).toEqual(words.diary);
  });

  it('Y78: syncing goes on, and a lost copy is downloaded again', async () => {
    const home = await start();
    await home.writeOnServer({ list: 'bread', ideas: 'kayak' });
    const [, tab] = [await home.tab(), await home.tabWith('list')];
    await tab.keepOffline({ ideas: 1 });
    await untilStored(tab, ['kayak']);
    await eventually(tab.snapshot).toEqual(IDLE);

    await clearSiteData(home, tab.driver);
    await tab.type('list', 'cheese');
    await home.writeOnServer({ list: 'olives' });
    await eventually(() => home.wordsOnServer('list')).toEqual(['bread', 'cheese', 'olives']);
    await eventually(() => tab.words('list')).toEqual(['bread', 'cheese', 'olives']);

    await tab.keepOffline({ ideas: 1 });
    await untilStored(tab, ['kayak']);
    await eventually(tab.snapshot).toEqual(IDLE);
  });

  async function clearSiteData({ server: { origin } }: Home<Tab>, tab: Tab): Promise<void> {
    const session = await tab.page.createCDPSession();
    await session.send('Storage.clearDataForOrigin', { origin, storageTypes: 'all' });
  }
});

describe('a user with a lot of data', { timeout: 180_000 }, () => {
  it('Y72: gets 1,000 documents a few at a time, after the uploads', async () => {
    const home = await start();
    const names = Array.from({ length: 1000 }, (_, at) => `note-${at}`);
    const tableOf = <Value>(keys: string[], make: (name: string) => Value) =>
      Object.fromEntries(keys.map((name) => [name, make(name)]));
    await home.writeOnServer(tableOf(names, (name) => `text-of-${name}`));

    // The next leader finds the uploads and the downloads waiting together.
    home.goOffline();
    const first = await home.tab();
    const edited = names.slice(-20);
    await first.keepOffline(tableOf(names, () => 1));
    await first.jot(tableOf(edited, () => 'edit'));
    await eventually(first.snapshot).toMatchObject({ notUploaded: edited });
    await first.read(['note-999']);
    await home.release(first).close();

    home.goOnline();
    const tab = await home.tab();
    await eventually(async () => (await tab.snapshot()).notDownloaded.length, 120_000).toBe(0);
    await eventually(tab.snapshot).toEqual(IDLE);
    const providers = await tab.providers();
    expect(providers.maxLiveCount).toBeLessThanOrEqual(10);
    expect(providers.names.slice(0, 30)).toEqual(expect.arrayContaining(edited));
    expect(new Set(providers.names).size).toBe(1000);
    // A slow machine may make a few of them give way to others.
    expect(providers.names.length).toBeLessThan(1100);
    await eventually(() => home.server.connectedRooms).toEqual([]);

    home.goOffline();
    const wordsOf = (name: string) => [
      ...(edited.includes(name) ? ['edit'] : []),
      `text-of-${name}`,
    ];
    expect(await tab.read(names)).toEqual(tableOf(names, wordsOf));
    for (const name of edited) expect(await home.wordsOnServer(name)).toEqual(wordsOf(name));
  });

  for (const kind of ['y-websocket', 'hocuspocus'] as const) {
    it(
      `Y71: uploads a document of 10 MB once on ${kind}, and then only its edits`,
      repeatIf(kind === 'y-websocket'),
      async () => {
        const home = await start(kind);
        const leader = await home.tabWith('book');
        // On a slow machine, this much work could look like a hang, and a failover uploads again.
        const tab = await home.patientTab();
        await tab.open('book');
        await eventually(() => tab.statusOf('book')).toBe('synced');
        home.goOffline();
        await eventually(() => tab.statusOf('book')).toBe('connecting');
        await tab.type('book', 'preface');
        const large = await tab.paste('book', 10_000_000);
        await eventually(() => leader.words('book')).toEqual([large, 'preface']);

        home.goOnline();
        await eventually(tab.snapshot).toEqual(IDLE);
        expect(await home.wordsOnServer('book')).toEqual([large, 'preface']);
        expect(home.wire.countOf('preface')).toBe(1);

        const { bytes } = home.server;
        await home.release(leader).close();
        await tab.type('book', 'sequel');
        await eventually(() => tab.statusOf('book')).toBe('synced');
        expect(await home.wordsOnServer('book')).toEqual([large, 'preface', 'sequel']);
        expect(home.server.bytes - bytes).toBeLessThan(100_000);

        home.goOffline();
        await home.release(tab).close();
        expect(await (await home.tab()).open('book')).toEqual([large, 'preface', 'sequel']);
      },
    );
  }
});
