// Tabs that close, crash, hang or are frozen.
import { describe, expect, it } from 'vitest';
import type { Tab } from '../../../../../test-support/browsers/lifecycle-chromium.ts';
import { setUpChromiumHomes } from './chromium.ts';
import { CURSOR_MS } from './guarantees.ts';
import { eventually, expectToStay, type Home, IDLE, untilStored } from './home.ts';

describe('a leader in the middle of an upload', () => {
  const start = setUpChromiumHomes({ needsVisibility: true });

  it.each([
    { fault: 'closes', kind: 'hocuspocus', end: (tab: Tab) => tab.close() },
    { fault: 'crashes', kind: 'y-websocket', end: (tab: Tab) => tab.kill() },
  ] as const)(
    'Y71a: $fault, and the next one uploads its closed document',
    async ({ kind, end }) => {
      const home = await start(kind);
      const { leader, follower } = await beginUpload(home);
      await end(home.release(leader));

      await eventually(follower.snapshot).toEqual(IDLE);
      expect(await home.wordsOnServer('ideas')).toEqual(['kayak']);
      await eventually(() => follower.cursors('list'), CURSOR_MS).toEqual(['follower']);
    },
  );

  it.each([
    { fault: 'hangs', kind: 'y-websocket', pause: hang },
    { fault: 'hangs', kind: 'hocuspocus', pause: hang },
    { fault: 'is frozen', kind: 'hocuspocus', pause: freeze },
  ] as const)('Y71a: $fault on $kind, is replaced, and catches up', async ({ kind, pause }) => {
    const home = await start(kind);
    const colleague = home.colleague('list');
    const { leader, follower } = await beginUpload(home);
    const resume = await pause(leader.driver);

    expect(await follower.type('list', 'cheese')).toBe('not-uploaded');
    await eventually(follower.snapshot).toEqual(IDLE);
    expect(await home.wordsOnServer('ideas')).toEqual(['kayak']);
    expect(await home.wordsOnServer('list')).toEqual(['cheese']);
    colleague.type('bread');
    await eventually(() => follower.words('list')).toEqual(['bread', 'cheese']);

    await resume();
    await leader.type('list', 'olives');
    const cursors = ['colleague', 'follower', 'leader'];
    await eventually(() => colleague.words()).toEqual(['bread', 'cheese', 'olives']);
    for (const tab of [leader, follower]) {
      await eventually(() => tab.words('list')).toEqual(['bread', 'cheese', 'olives']);
      await eventually(tab.snapshot).toEqual(IDLE);
      await eventually(() => tab.cursors('list'), CURSOR_MS).toEqual(cursors);
    }
    await eventually(() => colleague.cursors(), CURSOR_MS).toEqual(cursors);
    const liveCounts = async () =>
      (await leader.providers()).liveCount + (await follower.providers()).liveCount;
    await eventually(liveCounts).toBe(1);
  });

  /** Both tabs have `list` open, and the leader has sent an edit to `ideas` that never arrives. */
  async function beginUpload(home: Home<Tab>) {
    const leader = await home.tabWith('list', 'leader');
    const follower = await home.tabWith('list', 'follower');
    home.wire.breakAt('kayak');
    await leader.jot({ ideas: 'kayak' });
    await eventually(() => home.wire.countOf('kayak')).toBe(1);
    await eventually(follower.snapshot).toEqual({ ...IDLE, notUploaded: ['ideas'] });
    await untilStored(follower, ['kayak']);
    home.wire.stopBreaking();
    return { leader, follower };
  }
});

const start = setUpChromiumHomes();

describe('a tab that ends while offline', () => {
  it.each(['the only tab', 'the leader', 'a follower'])(
    'Y70: keeps the keystroke of its last task, if it is %s',
    async (role) => {
      const home = await start();
      if (role === 'a follower') await home.tab();
      const tab = await home.tabWith('list');
      if (role === 'the leader') await home.tab();
      home.goOffline();

      // A script can only close a tab that has no history.
      const { page } = home.release(tab);
      await (await page.createCDPSession()).send('Page.resetNavigationHistory');
      await tab.typeAndClose('list', 'cheese');
      await eventually(() => page.isClosed()).toBe(true);

      // This tab never opens the document.
      const later = await home.tab();
      await eventually(later.snapshot).toEqual({ ...IDLE, notUploaded: ['list'] });
      home.goOnline();
      await eventually(later.snapshot).toEqual(IDLE);
      expect(await home.wordsOnServer('list')).toEqual(['cheese']);
    },
  );

  it.each(['leader', 'follower'])(
    'Y71a: does not strand edits that build on one that the %s never stored',
    async (role) => {
      const home = await start();
      const tabs = [await home.tabWith('list'), await home.tabWith('list')] as const;
      const [doomed, survivor] = role === 'leader' ? tabs : [tabs[1], tabs[0]];
      home.goOffline();
      await doomed.loseWrites();
      await doomed.type('list', 'bread');
      await eventually(() => survivor.words('list')).toEqual(['bread']);
      await survivor.type('list', 'cheese');
      await home.release(doomed).kill();

      // Once the survivor is gone too, only the disk can supply the first edit.
      await untilStored(survivor, ['bread']);
      await home.release(survivor).close();
      const later = await home.tab();
      await eventually(later.snapshot).toEqual({ ...IDLE, notUploaded: ['list'] });
      home.goOnline();
      await eventually(later.snapshot).toEqual(IDLE);
      expect(await home.wordsOnServer('list')).toEqual(['bread', 'cheese']);
    },
  );
});

describe('a document that was closed before its leader crashed', () => {
  it('Y71a: keeps an edit that builds on one that the leader never stored', async () => {
    const home = await start();
    const [leader, tab] = [await home.tabWith('list'), await home.tabWith('list')];
    home.goOffline();
    await leader.loseWrites();
    await leader.type('list', 'bread');
    await eventually(() => tab.words('list')).toEqual(['bread']);
    await tab.type('list', 'cheese');
    await tab.close('list');
    // The tab lets go of the document once the leader has reported the edit.
    await expectToStay(() => tab.statusOf('list'), 'not-uploaded', 500);
    await home.release(leader).kill();

    home.goOnline();
    await eventually(() => home.wordsOnServer('list')).toEqual(['bread', 'cheese']);
  });
});

describe('beside a hung tab', () => {
  it('Y70: a tab without a leader opens a stored document, and stores its edits', async () => {
    const home = await start();
    await home.writeOnServer({ list: 'bread' });
    const leader = await home.tabWith('list');
    await untilStored(leader, ['bread']);
    const tab = await home.blankTab();
    await tab.bePatient();
    await leader.driver.stop();

    await home.start(tab);
    expect(await tab.open('list')).toEqual(['bread']);
    expect(await tab.type('list', 'cheese')).toBe('not-uploaded');
    await untilStored(tab, ['cheese']);
    await home.release(tab).close();

    // The leader has never heard of the tab that made this edit, so it has to find it on the disk.
    leader.driver.resume();
    await eventually(() => home.wordsOnServer('list')).toEqual(['bread', 'cheese']);
    await eventually(() => leader.words('list')).toEqual(['bread', 'cheese']);
  });

  it('Y71a: a new tab takes over without waiting for a value from the old leader', async () => {
    const home = await start();
    const leader = await home.tabWith('list');
    const tab = await home.blankTab();
    // A new leader of `shared()` would give the hung tab 10 s to answer.
    await tab.dropTimersOver(8000);
    await home.release(leader).stop();

    await home.start(tab);
    await tab.open('list');
    await tab.type('list', 'cheese');
    await eventually(() => tab.statusOf('list')).toBe('synced');
    expect(await home.wordsOnServer('list')).toEqual(['cheese']);
  });

  it('Y70: no transaction of the leader locks another tab out', async () => {
    const home = await start();
    await home.writeOnServer({ list: 'bread', diary: 'rain' });
    const leader = await home.tab();
    const other = await home.patientTab();
    await leader.hangInTransactions();

    let isOver = false;
    const story = (async () => {
      await leader.jot({ list: 'cheese' });
      await leader.keepOffline({ diary: 1 });
      await eventually(() => home.wordsOnServer('list')).toEqual(['bread', 'cheese']);
      await eventually(leader.snapshot).toMatchObject({ notDownloaded: [] });
      await leader.remove('diary');
      await leader.stopHanging();
    })().finally(() => (isOver = true));

    // A read finishes only after the writes before it, so it shows that those were not locked out.
    let hangCount = 0;
    for (; !isOver; await eventually(() => isOver || home.hangs.length > 0).toBe(true)) {
      const request = home.hangs.shift();
      if (!request) continue;
      hangCount += 1;
      if (hangCount === 1) await other.open('ideas');
      await other.type('ideas', `idea-${hangCount}`);
      await other.read(['scratch']);
      request.end();
    }
    await story;
    expect(hangCount).toBeGreaterThan(4);
  });

  it.each(['leader', 'follower'])(
    'Y79: remove() works while the %s hangs, whose return does not bring the copy back',
    async (role) => {
      const home = await start();
      const { hung, other } = await hangOne(home, role);

      await other.remove('list');
      expect(await other.isClosed('list')).toBe(true);
      expect(await other.isOnDisk('cheese')).toBe(false);
      await eventually(other.snapshot).toEqual({ ...IDLE, notUploaded: ['ideas'] });

      hung.driver.resume();
      await eventually(() => hung.isClosed('list')).toBe(true);
      home.goOnline();
      for (const tab of [hung, other]) await eventually(tab.snapshot).toEqual(IDLE);
      expect(await home.wordsOnServer('ideas')).toEqual(['kayak']);
      expect(await home.wordsOnServer('list')).toEqual([]);
      expect(await other.isOnDisk('cheese')).toBe(false);

      // The name can be used again.
      expect(await hung.open('list')).toEqual([]);
      await hung.type('list', 'olives');
      await eventually(() => home.wordsOnServer('list')).toEqual(['olives']);
    },
  );

  it.each(['leader', 'follower'])(
    'Y74a: forget() works while the %s hangs, whose return stores and sends nothing',
    async (role) => {
      const home = await start();
      const { hung, other } = await hangOne(home, role);

      await other.forget({ discardEdits: true });
      await eventually(other.snapshot).toEqual({ ...IDLE, status: 'forgotten' });

      home.goOnline();
      hung.driver.resume();
      await eventually(hung.snapshot).toEqual({ ...IDLE, status: 'forgotten' });
      expect(await hung.isClosed('list')).toBe(true);
      await expectToStay(() => hung.isOnDisk('cheese'), false, 500);
      expect(await hung.isOnDisk('kayak')).toBe(false);
      expect(await home.wordsOnServer('list')).toEqual([]);
      await eventually(() => home.server.sockets).toEqual([]);
    },
  );

  it('Y74a: a login after forget() survives the return of the hung tab', async () => {
    const home = await start();
    const { hung, other } = await hangOne(home, 'follower');
    await other.forget({ discardEdits: true });
    await other.reopen();
    // The hung tab blocks the deletion, and with it the new database.
    await other.scribble('list', 'olives');
    await eventually(other.snapshot).toMatchObject({ notUploaded: ['list'] });

    hung.driver.resume();
    await eventually(() => hung.isClosed('list')).toBe(true);
    home.goOnline();
    await eventually(other.snapshot).toEqual(IDLE);
    expect(await home.wordsOnServer('list')).toEqual(['olives']);
    expect(await other.words('list')).toEqual(['olives']);
    expect(await other.isOnDisk('olives')).toBe(true);
  });

  it('Y79: a tab that returns alone finds its document removed, and sends no edit', async () => {
    const home = await start();
    const { hung, other } = await hangOne(home, 'follower');
    await other.remove('list');
    await home.release(other).close();

    home.goOnline();
    const typing = hung.type('list', 'olives');
    hung.driver.resume();
    await typing;
    await eventually(() => hung.isClosed('list')).toBe(true);
    await eventually(hung.snapshot).toEqual(IDLE);
    expect(await home.wordsOnServer('list')).toEqual([]);
    await eventually(() => hung.isOnDisk('olives')).toBe(false);
  });

  /** Both tabs have `list` open. It and `ideas` have edits that were made offline. */
  async function hangOne(home: Home<Tab>, role: string) {
    const tabs = [await home.tabWith('list'), await home.tabWith('list')] as const;
    const [hung, other] = role === 'leader' ? tabs : [tabs[1], tabs[0]];
    home.goOffline();
    await hung.type('list', 'cheese');
    await hung.jot({ ideas: 'kayak' });
    await eventually(other.snapshot).toEqual({ ...IDLE, notUploaded: ['ideas', 'list'] });
    await untilStored(other, ['kayak']);
    await hung.driver.stop();
    return { hung, other };
  }
});

async function hang(tab: Tab): Promise<() => void> {
  await tab.stop();
  return () => tab.resume();
}

async function freeze(tab: Tab): Promise<() => Promise<void>> {
  await tab.freeze();
  return () => tab.thaw();
}
