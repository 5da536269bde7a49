// What sharedDocuments() promises in every browser.
import { expect, it } from 'vitest';
import { eventually, expectToStay, type Home, IDLE, untilStored } from './home.ts';

type Start = () => Promise<Home>;

/** The stories whose outcome depends on the provider as well as on the browser. */
export function itSyncs(start: Start): void {
  itUploadsClosedDocuments(start);
  itConfirmsOnlyWhatArrived(start);
  itDownloads(start);
  itKeepsWhatIsRefused(start);
  itFailsOver(start);
}

/** The stories in which the provider plays no part. */
export function itStores(start: Start): void {
  itWorksOffline(start);
  itSurvivesListeners(start);
  itForgets(start);
  itKeepsReleasesApart(start);
}

function itKeepsReleasesApart(start: Start): void {
  it('Y88, Y89, Y92: a new release uploads the edits of an expired login, and of an old tab', async () => {
    const home = await start();
    const old = await home.tabWith('list');
    home.goOffline();
    await old.type('list', 'bread');
    const tab = await home.tab({ schemaVersion: 2 });
    await tab.jot({ list: 'callout', diary: 'rain' });
    await eventually(tab.copies).toEqual({ list: ['bread', 'callout'], diary: ['rain'] });

    home.judge = () => 'deny';
    home.goOnline();
    await eventually(() => tab.refusalOf('diary')).toMatchObject({ kind: 'denied' });
    await expect(old.forget()).rejects.toMatchObject({ code: 'save-failed' });
    expect([await old.copies(), await old.words('list')]).toEqual([{ list: ['bread'] }, ['bread']]);

    await home.release(old).close();
    home.judge = () => 'write';
    await tab.reopen();
    await eventually(tab.snapshot).toEqual(IDLE);
    expect(await home.wordsOnServer('list')).toEqual(['bread', 'callout']);
    expect(await home.wordsOnServer('diary')).toEqual(['rain']);
  });
}

function itWorksOffline(start: Start): void {
  it('Y70: tabs see each other offline, and a later tab opens what they stored', async () => {
    const home = await start();
    await home.writeOnServer({ list: 'bread' });
    const [leader, follower] = [await home.tabWith('list'), await home.tabWith('list')];
    home.goOffline();
    await eventually(() => follower.statusOf('list')).toBe('connecting');

    await leader.type('list', 'cheese');
    await follower.type('list', 'olives');
    for (const tab of [leader, follower]) {
      await eventually(() => tab.words('list')).toEqual(['bread', 'cheese', 'olives']);
    }
    await untilStored(follower, ['bread', 'cheese', 'olives']);
    await home.release(follower).close();
    await home.release(leader).close();

    const later = await home.blankTab();
    await home.start(later);
    expect(await later.open('list')).toEqual(['bread', 'cheese', 'olives']);
    await eventually(later.snapshot).toEqual({ ...IDLE, notUploaded: ['list'] });
  });

  // Of a transaction that a closing tab commits, WebKit applies the deletions but not the writes.
  it('Y70: the only tab takes no stored edit along when it closes', async () => {
    const home = await start();
    const tab = await home.tabWith('list');
    home.goOffline();
    await tab.type('list', 'cheese');
    await untilStored(tab, ['cheese']);
    await home.release(tab).close();

    expect(await (await home.tab()).open('list')).toEqual(['cheese']);
  });
}

function itUploadsClosedDocuments(start: Start): void {
  it('Y71: offline edits are listed in every tab, and uploaded once, open or closed', async () => {
    const home = await start();
    const [leader, follower] = [await home.tab(), await home.tabWith('list')];
    home.goOffline();
    await eventually(() => follower.statusOf('list')).toBe('connecting');

    expect(await follower.type('list', 'cheese')).toBe('not-uploaded');
    await follower.jot({ ideas: 'kayak' });
    for (const tab of [leader, follower]) {
      await eventually(tab.snapshot).toEqual({ ...IDLE, notUploaded: ['ideas', 'list'] });
    }

    home.goOnline();
    for (const tab of [leader, follower]) await eventually(tab.snapshot).toEqual(IDLE);
    expect(await home.wordsOnServer('list')).toEqual(['cheese']);
    expect(await home.wordsOnServer('ideas')).toEqual(['kayak']);
    await eventually(() => home.server.connectedRooms).toEqual(['list']);

    await follower.type('list', 'olives');
    await eventually(() => follower.statusOf('list')).toBe('synced');
    expect(await home.wordsOnServer('list')).toEqual(['cheese', 'olives']);
    expect(['cheese', 'kayak', 'olives'].map((word) => home.wire.countOf(word))).toEqual([1, 1, 1]);
    expect((await follower.providers()).names).toEqual([]);
  });
}

function itConfirmsOnlyWhatArrived(start: Start): void {
  it('Y71: an edit that was sent but did not arrive stays listed', async () => {
    const home = await start();
    const tab = await home.tabWith('list');
    home.wire.breakAt('cheese');
    await tab.type('list', 'cheese');
    await eventually(() => home.wire.countOf('cheese')).toBe(1);

    // The provider is connected and synced all along, and the server keeps talking.
    await home.writeOnServer({ list: 'bread' });
    await eventually(() => tab.words('list')).toEqual(['bread', 'cheese']);
    await expectToStay(() => tab.statusOf('list'), 'not-uploaded');

    home.wire.stopBreaking();
    home.goOffline();
    home.goOnline();
    await eventually(tab.snapshot).toEqual(IDLE);
    expect(await home.wordsOnServer('list')).toEqual(['bread', 'cheese']);

    // A deletion advances no clock, so a state vector cannot confirm it.
    await tab.erase('list', 'bread');
    await eventually(() => tab.statusOf('list')).toBe('synced');
    expect(await home.wordsOnServer('list')).toEqual(['cheese']);
  });
}

function itDownloads(start: Start): void {
  it('Y72: listed documents are downloaded, and again only for a new version', async () => {
    const home = await start();
    await home.writeOnServer({ list: 'bread', ideas: 'kayak', diary: 'rain' });
    const [, tab] = [await home.tab(), await home.tab()];
    home.goOffline();
    await tab.keepOffline({ list: 1, ideas: 'a' });
    await eventually(tab.snapshot).toEqual({ ...IDLE, notDownloaded: ['ideas', 'list'] });
    expect(await tab.statusOf('list')).toBe('not-downloaded');

    home.goOnline();
    await eventually(tab.snapshot).toEqual(IDLE);
    await eventually(() => home.server.connectedRooms).toEqual([]);

    await home.writeOnServer({ list: 'cheese', ideas: 'canoe' });
    await tab.keepOffline({ list: 2, ideas: 'a' });
    await eventually(() => home.attempts.length).toBe(3);
    await eventually(tab.snapshot).toEqual(IDLE);
    await eventually(() => home.server.connectedRooms).toEqual([]);
    expect(home.attempts.map(({ room }) => room).sort()).toEqual(['ideas', 'list', 'list']);

    home.goOffline();
    expect(await tab.read(['list', 'ideas', 'diary'])).toEqual({
      list: ['bread', 'cheese'],
      ideas: ['kayak'],
      diary: [],
    });
  });
}

function itKeepsWhatIsRefused(start: Start): void {
  it('Y73: a refused document keeps its edits, holds up no other, and heals', async () => {
    const home = await start();
    home.judge = ({ room }) => (room === 'diary' ? 'deny' : 'write');
    const [, tab] = [await home.tab(), await home.tab()];
    await tab.jot({ diary: 'rain', list: 'bread' });
    await eventually(tab.snapshot).toEqual({ ...IDLE, notUploaded: ['diary'], refused: ['diary'] });
    expect(await tab.statusOf('diary')).toBe('refused');
    expect(await home.wordsOnServer('list')).toEqual(['bread']);
    expect(await home.wordsOnServer('diary')).toEqual([]);

    home.judge = () => 'write';
    await eventually(tab.snapshot).toEqual(IDLE);
    expect(await home.wordsOnServer('diary')).toEqual(['rain']);
  });
}

function itSurvivesListeners(start: Start): void {
  it('Y76: listeners that throw are reported, and cost no edit', async () => {
    const home = await start();
    const [leader, follower] = [await home.tabWith('list'), await home.tabWith('list')];
    for (const tab of [leader, follower]) await tab.addThrowingListeners('list');

    await leader.type('list', 'bread');
    await follower.type('list', 'cheese');
    await home.writeOnServer({ list: 'olives' });
    await follower.type('list', 'pears');

    const all = ['bread', 'cheese', 'olives', 'pears'];
    await eventually(() => home.wordsOnServer('list')).toEqual(all);
    for (const tab of [leader, follower]) {
      await eventually(() => tab.words('list')).toEqual(all);
      await eventually(tab.snapshot).toEqual(IDLE);
      expect(await tab.takeUncaught()).toEqual([expect.stringContaining('A listener has failed.')]);
    }
    await untilStored(follower, ['pears']);
  });
}

function itForgets(start: Start): void {
  it('Y74: users share nothing, and forget() deletes the copies of one in every tab', async () => {
    const home = await start();
    home.goOffline();
    const [leader, follower] = [await home.tab(), await home.tab()];
    const bob = await home.tab({ user: 'bob' });
    for (const tab of [leader, follower]) await tab.open('list', 'ann');
    await follower.type('list', 'cheese');
    await eventually(leader.snapshot).toEqual({ ...IDLE, notUploaded: ['list'] });

    expect(await bob.snapshot()).toEqual(IDLE);
    expect(await bob.open('list', 'bob')).toEqual([]);
    await bob.type('list', 'olives');
    await untilStored(bob, ['olives']);
    expect(await bob.cursors('list')).toEqual(['bob']);
    expect(await leader.words('list')).toEqual(['cheese']);

    await follower.forget({ discardEdits: true });
    expect(await bob.isOnDisk('cheese')).toBe(false);
    for (const tab of [leader, follower]) {
      await eventually(tab.snapshot).toEqual({ ...IDLE, status: 'forgotten' });
      expect(await tab.isClosed('list')).toBe(true);
      await expect(tab.open('list')).rejects.toMatchObject({ code: 'left' });
      await eventually(tab.providers).toMatchObject({ liveCount: 0 });
    }

    home.goOnline();
    await eventually(bob.snapshot).toEqual(IDLE);
    expect(await home.wordsOnServer('list')).toEqual(['olives']);
    expect(home.attempts.filter(({ user }) => user !== 'bob')).toEqual([]);
  });
}

function itFailsOver(start: Start): void {
  it('Y75: edits and cursors reach tabs and a colleague, also after a failover', async () => {
    const home = await start();
    const colleague = home.colleague('list');
    const leader = await home.tabWith('list', 'leader');
    const others = [await home.tabWith('list', 'second'), await home.tabWith('list', 'third')];
    const [second, third] = others as [typeof leader, typeof leader];
    const expectCursors = async (tabs: typeof others, cursors: string[]) => {
      await eventually(() => colleague.cursors(), CURSOR_MS).toEqual(cursors);
      for (const tab of tabs)
        await eventually(() => tab.cursors('list'), CURSOR_MS).toEqual(cursors);
    };
    await expectCursors([leader, ...others], ['colleague', 'leader', 'second', 'third']);

    home.wire.breakAt('cheese');
    await third.type('list', 'cheese');
    await eventually(() => home.wire.countOf('cheese')).toBe(1);
    home.wire.stopBreaking();
    await home.release(leader).close();

    colleague.type('bread');
    await eventually(() => colleague.words()).toEqual(['bread', 'cheese']);
    for (const tab of others) {
      await eventually(() => tab.words('list')).toEqual(['bread', 'cheese']);
      await eventually(() => tab.statusOf('list')).toBe('synced');
    }
    await expectCursors(others, ['colleague', 'second', 'third']);

    colleague.setCursor('colleague, moved');
    await third.setCursor('list', 'third, moved');
    await expectCursors(others, ['colleague, moved', 'second', 'third, moved']);
    await third.close('list');
    await expectCursors([second], ['colleague, moved', 'second']);
    colleague.leave();
    await eventually(() => second.cursors('list'), CURSOR_MS).toEqual(['second']);
  });
}

/**
 * A cursor is repeated after 15 s, and a stale one is dropped after 30 s. This is shorter, so that
 * neither can hide a cursor that was lost or left behind.
 */
export const CURSOR_MS = 10_000;
