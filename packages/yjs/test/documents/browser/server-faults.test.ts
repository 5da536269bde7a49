// A server that restarts or says no, and logins that change.
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { setUpChromiumHomes } from './chromium.ts';
import { CURSOR_MS } from './guarantees.ts';
import { eventually, IDLE, SERVERS, untilStored } from './home.ts';

const start = setUpChromiumHomes();

describe.each(SERVERS)('on %s', (kind) => {
  it('Y71: a server that restarts empty gets the edits and the cursors again', async () => {
    const home = await start(kind);
    const [, tab] = [await home.tab(), await home.tabWith('list')];
    await tab.type('list', 'bread');
    await eventually(() => tab.statusOf('list')).toBe('synced');

    home.server.crash();
    await eventually(() => tab.statusOf('list')).toBe('connecting');
    // The server cannot apply this edit without the one that it has lost.
    await tab.type('list', 'cheese');
    await eventually(tab.snapshot).toEqual({ ...IDLE, notUploaded: ['list'] });

    home.goOnline();
    await eventually(() => tab.statusOf('list')).toBe('synced');
    expect(await home.wordsOnServer('list')).toEqual(['bread', 'cheese']);
    const colleague = home.colleague('list');
    await eventually(() => colleague.cursors(), CURSOR_MS).toEqual(['ann', 'colleague']);
    await eventually(() => tab.cursors('list'), CURSOR_MS).toEqual(['ann', 'colleague']);
  });

  it('Y73: a read-only document stays current, and keeps its edits for later', async () => {
    const home = await start(kind);
    home.judge = () => 'read';
    await home.writeOnServer({ list: 'bread' });
    const tab = await home.tabWith('list');
    expect(await tab.words('list')).toEqual(['bread']);

    await tab.type('list', 'cheese');
    await eventually(tab.snapshot).toEqual({ ...IDLE, notUploaded: ['list'], refused: ['list'] });
    await home.writeOnServer({ list: 'olives' });
    await eventually(() => tab.words('list')).toEqual(['bread', 'cheese', 'olives']);
    expect(await tab.snapshot()).toMatchObject({ notUploaded: ['list'] });
    expect(await home.wordsOnServer('list')).toEqual(['bread', 'olives']);

    home.judge = () => 'write';
    await eventually(tab.snapshot).toEqual(IDLE);
    expect(await home.wordsOnServer('list')).toEqual(['bread', 'cheese', 'olives']);
  });

  it('Y73: an expired login discards nothing, and reopen() uses the new one', async () => {
    const home = await start(kind);
    const leader = await home.blankTab();
    await leader.logIn('monday');
    await home.start(leader);
    await eventually(leader.snapshot).toEqual(IDLE);
    const tab = await home.tabWith('list');

    home.judge = ({ cookie }) => (cookie === 'login=tuesday' ? 'write' : 'deny');
    home.server.kick('list');
    await eventually(() => tab.statusOf('list')).toBe('refused');
    await tab.type('list', 'cheese');
    await tab.jot({ ideas: 'kayak' });
    const both = ['ideas', 'list'];
    await eventually(tab.snapshot).toEqual({ ...IDLE, notUploaded: both, refused: both });

    await tab.logIn('tuesday');
    await tab.reopen();
    await eventually(tab.snapshot).toEqual(IDLE);
    expect(await home.wordsOnServer('list')).toEqual(['cheese']);
    expect(await home.wordsOnServer('ideas')).toEqual(['kayak']);
    expect(await tab.isClosed('list')).toBe(false);
  });
});

describe('a refused document', () => {
  // Hocuspocus applies the goodbye of a refused provider to the next one with the same address.
  it.each([
    { kind: 'hocuspocus', sessionAwareness: false },
    { kind: 'hocuspocus', sessionAwareness: true },
    { kind: 'y-websocket', sessionAwareness: false },
  ] as const)(
    'Y73: is retried with backoff, and heals on $kind, sessionAwareness: $sessionAwareness',
    async ({ kind, sessionAwareness }) => {
      const home = await start(kind);
      const times = () =>
        home.attempts.filter(({ room }) => room === 'diary').map(({ atMs }) => atMs);
      home.judge = ({ room }) => (room === 'diary' ? 'deny' : 'write');
      const tab = await home.tab({ sessionAwareness });
      // This keeps Hocuspocus on the same socket.
      await tab.open('list');
      await tab.open('diary');
      await eventually(() => tab.statusOf('diary')).toBe('refused');

      // Typing is no reason to ask again.
      for (const word of ['fog', 'rain', 'snow']) await tab.type('diary', word);
      await eventually(() => times().length).toBeGreaterThanOrEqual(2);
      expect(await tab.statusOf('diary')).toBe('refused');

      home.judge = () => 'write';
      await eventually(() => tab.statusOf('diary')).toBe('synced');
      expect(await home.wordsOnServer('diary')).toEqual(['fog', 'rain', 'snow']);
      // A slow machine can only lengthen these pauses.
      const pauses = times().flatMap((atMs, at, all) => (at > 0 ? atMs - (all[at - 1] ?? 0) : []));
      for (const [at, pauseMs] of pauses.entries()) expect(pauseMs).toBeGreaterThan(600 * 2 ** at);

      await home.writeOnServer({ diary: 'sun' });
      await eventually(() => tab.words('diary')).toContain('sun');
    },
  );
});

describe('a document that is closed and opened again in quick succession', () => {
  // The server's answer to one provider's goodbye then reaches the next provider.
  it('Y71: keeps syncing on Hocuspocus', async () => {
    const home = await start('hocuspocus');
    const tab = await home.tab({ sessionAwareness: false });
    await tab.open('list');
    const words = Array.from({ length: 30 }, (_, at) => `day-${at}`);
    for (const [at, word] of words.entries()) {
      await tab.jot({ diary: word });
      await sleep((at % 8) * 4);
    }

    await tab.open('diary');
    await eventually(() => tab.statusOf('diary')).toBe('synced');
    expect(await home.wordsOnServer('diary')).toEqual(words.toSorted());
    await home.writeOnServer({ diary: 'sun' });
    await eventually(() => tab.words('diary')).toContain('sun');
    await tab.close('diary');
    await eventually(() => home.server.connectedRooms).toEqual(['list']);
  });
});

describe('a logout', () => {
  it('Y74a: forget() waits for uploads, and changes nothing if they fail', async () => {
    const home = await start();
    const [leader, tab] = [await home.tabWith('list'), await home.tabWith('list')];
    home.goOffline();
    await leader.jot({ ideas: 'kayak' });
    await untilStored(tab, ['kayak']);

    await expect(tab.forget()).rejects.toMatchObject({ code: 'save-failed' });
    expect(await tab.snapshot()).toEqual({ ...IDLE, notUploaded: ['ideas'] });
    expect(await tab.isClosed('list')).toBe(false);
    expect(await tab.isOnDisk('kayak')).toBe(true);

    home.goOnline();
    await eventually(() => tab.statusOf('list')).toBe('synced');
    await tab.type('list', 'cheese');
    await tab.forget();
    expect(await home.wordsOnServer('ideas')).toEqual(['kayak']);
    expect(await home.wordsOnServer('list')).toEqual(['cheese']);
    await eventually(leader.snapshot).toMatchObject({ status: 'forgotten' });
    await eventually(() => home.server.sockets).toEqual([]);
    expect(await tab.isOnDisk('kayak')).toBe(false);

    await tab.reopen();
    await tab.open('list');
    await eventually(() => tab.words('list')).toEqual(['cheese']);
  });

  it.each(['y-websocket', 'hocuspocus'] as const)(
    "Y74: old tabs keep their edits out of the next user's session on %s",
    async (kind) => {
      const home = await start(kind);
      let loggedIn = 'ann';
      home.judge = ({ cookie, user }) =>
        user === loggedIn && cookie === `login=${user}` ? 'write' : 'deny';
      home.goOffline();
      const ann = await home.tab();
      await ann.logIn('ann');
      await ann.open('list', 'ann');
      await ann.type('list', 'cheese');

      const bob = await home.tab({ user: 'bob' });
      await bob.logIn('bob');
      loggedIn = 'bob';
      home.goOnline();
      await bob.open('list', 'bob');
      await bob.type('list', 'olives');
      await eventually(ann.snapshot).toEqual({ ...IDLE, notUploaded: ['list'], refused: ['list'] });
      await eventually(bob.snapshot).toEqual(IDLE);
      expect(await home.wordsOnServer('list')).toEqual(['olives']);
      expect(await bob.words('list')).toEqual(['olives']);
      expect(await bob.cursors('list')).toEqual(['bob']);
      expect(await ann.words('list')).toEqual(['cheese']);
      expect(home.wire.countOf('cheese')).toBe(0);

      await bob.forget();
      loggedIn = 'ann';
      await ann.logIn('ann');
      await ann.reopen();
      await eventually(ann.snapshot).toEqual(IDLE);
      expect(await home.wordsOnServer('list')).toEqual(['cheese', 'olives']);
    },
  );
});
