// Tests the behavior that only a shared socket has. stories.ts compares it with a plain socket.
import { transform } from 'esbuild';
import { describe, expect, it } from 'vitest';
import { readSnippet } from '../../../../../test-support/snippet.mjs';
import type { app as pageApp } from './app.ts';
import { EVENTUALLY, setUpOffices, type Writer } from './office.ts';

declare const app: typeof pageApp;

const warningsOf = (writer: Writer) => writer.run(() => app.warnings);

describe('y-websocket', () => {
  const start = setUpOffices('y-websocket');

  it("Y30: the guide's first snippet shares one socket, and survives its tab", async () => {
    const office = await start('tabs');
    const source = readSnippet('docs/guide/yjs.md', 'WebsocketProvider')
      .replace(/^import .*$/gm, '')
      .replace('ws://localhost:1234', office.server.url);
    const { code } = await transform(
      `${source} doc.getText('text').insert(0, 'a'); globalThis.doc = doc`,
      { loader: 'ts' },
    );
    const script = `(({ Y, WebsocketProvider, guardListeners, sharedSocket }, userId) => { ${code} })(app, 'ann')`;
    const [first, second] = [await office.newTab(), await office.newTab()];
    const text = (await office.server.document('my-document')).getText('text');
    for (const tab of [first, second]) await tab.page.evaluate(script);
    await expect.poll(() => text.toString(), EVENTUALLY).toBe('aa');
    await office.untilSockets(1);
    await first.close();
    await second.page.evaluate("doc.getText('text').insert(0, 'b')");
    await expect.poll(() => text.toString(), EVENTUALLY).toBe('baa');
  });

  it('Y30: different users, tokens and documents share nothing', async () => {
    const office = await start('tabs');
    await office.open('first');
    for (const other of [{ user: 'bob' }, { token: 'other' }, { room: 'other' }])
      await (await office.open(JSON.stringify(other), other)).write('a');
    await office.settle();
    await office.untilSockets(4);
  });

  it('Y39: members of a node share a socket, and survive its leader', async () => {
    const office = await start('node');
    const [first, second] = [await office.open('first'), await office.open('second')];
    await office.untilSockets(1);
    await office.forget(first).close();
    await second.write('a');
    await office.settle();
    await second.until({ statuses: ['connected'] });
  });

  it('Y42: thirty visited documents leave no lock and no socket', async () => {
    const office = await start('tabs');
    const tab = await office.newTab();
    for (let count = 0; count < 30; count++) {
      const writer = await office.begin('first', { tab, room: `visited-${count}` });
      await writer.until({ isSaved: true });
      await writer.run((room) => app.at(room).destroy());
    }
    await office.untilSockets(0);
    const locks = () => tab.evaluate(() => navigator.locks.query());
    await expect.poll(locks, EVENTUALLY).toEqual({ held: [], pending: [] });
  });

  it('Y38: after site data is cleared, an old tab says so once, and keeps saving', async () => {
    const office = await start('tabs');
    const old = await office.open('old');
    const session = await old.tab.page.createCDPSession();
    const { origin } = office.server;
    await session.send('Storage.clearDataForOrigin', { origin, storageTypes: 'all' });
    const fresh = await office.open('fresh');
    await expect
      .poll(() => warningsOf(old), EVENTUALLY)
      .toContainEqual(expect.stringContaining('cleared'));
    await old.write('a');
    await fresh.write('b');
    const next = await office.open('old', { tab: old.tab, room: 'next' });
    await next.write('c');
    for (const writer of [old, fresh, next, await office.colleague(old)])
      await writer.until({ letters: writer.letters, isSaved: true });
    expect(await warningsOf(old)).toHaveLength(1);
  });

  it('Y38: a tab that cannot join the others says why, and connects by itself', async () => {
    const office = await start('tabs');
    const tab = await office.newTab();
    await tab.evaluate(() => {
      Object.defineProperty(navigator, 'locks', { get: () => JSON.parse('{') });
    });
    const writer = await office.open('first', { tab });
    await writer.write('a');
    await office.open('first', { tab, room: 'next' });
    await office.settle();
    expect(await warningsOf(writer)).toEqual([expect.stringContaining('could not join')]);
  });

  it('Y30: without Web Locks, tabs still share a socket', async () => {
    const office = await start('tabs');
    const writers = [];
    for (const name of ['first', 'second']) {
      const tab = await office.newTab();
      await tab.evaluate(() => void Reflect.deleteProperty(Navigator.prototype, 'locks'));
      writers.push(await office.open(name, { tab }));
    }
    await office.untilSockets(1);
    await office.forget(writers[0] as Writer).close();
    await writers[1]?.write('a');
    await office.settle();
    await writers[1]?.until({ statuses: ['connected'] });
  });

  it('Y30: an invalid URL throws, as it does for a WebSocket', async () => {
    const tab = await (await start('tabs')).newTab();
    const errorOf = () => {
      try {
        return new (app.sharedSocket('y-websocket', { user: null }))('ftp://host/');
      } catch (error) {
        return (error as Error).name;
      }
    };
    expect(await tab.evaluate(errorOf)).toBe('SyntaxError');
  });
});

describe('y-websocket tabs that unload', () => {
  const start = setUpOffices('y-websocket', { needsVisibility: true });

  it("Y36: cursors stay right beside y-websocket's own BroadcastChannel", async () => {
    const office = await start('tabs');
    const writers = [];
    for (const name of ['first', 'second', 'third', 'fourth'])
      writers.push(await office.open(name, { disableBc: false }));
    await office.settle();
    for (const at of [2, 0]) {
      await office.forget(writers[at] as Writer).close();
      await writers[1]?.write(String(at));
      await office.settle();
    }
  });

  it("Y36: an unloading tab's socket reports nothing, although its timers still run", async () => {
    const office = await start('tabs');
    const [first, second] = [await office.open('first'), await office.open('second')];
    await office.forget(first).evaluate(() => dispatchEvent(new PageTransitionEvent('pagehide')));
    await second.write('a');
    await office.settle();
    expect(await first.view()).toMatchObject({ statuses: ['connected'], closeCodes: [] });
  });

  // A closing tab runs for some milliseconds after `pagehide`. Here it does so until the test ends.
  it.each(['first', 'second'] as const)(
    'Y36: the unloading %s tab does not restore its cursor over the BroadcastChannel',
    async (name) => {
      const office = await start('tabs');
      const open = (each: string) => office.open(each, { disableBc: false });
      const writers = { first: await open('first'), second: await open('second') };
      const staying = await open('third');
      await office.settle();

      const tab = office.forget(writers[name]);
      await tab.evaluate(() => dispatchEvent(new PageTransitionEvent('pagehide')));
      // An application's own listeners can still move the cursor, as when its editor loses focus.
      await writers[name].run((room) => app.at(room).awareness.setLocalStateField('cursor', null));
      await staying.write('a');
      await office.settle();
    },
  );

  it('Y36: no cursor stays behind when all tabs close with their leader', async () => {
    const office = await start('tabs');
    const [first, second] = [await office.open('first'), await office.open('second')];
    await office.settle();
    // A move makes sure that the server first saw the second cursor on an earlier connection.
    await office.forget(await office.open('third')).close();
    await office.settle();
    await office.untilSockets(1);
    // The second tab's last message comes too late, and it never takes over.
    await office.forget(second).stop();
    await office.forget(first).close();
    await office.settle();
    second.tab.resume();
  });

  it.each(['first', 'second'] as const)(
    'Y31: the %s tab syncs again after the back/forward cache',
    async (name) => {
      const office = await start('tabs');
      const writers = { first: await office.open('first'), second: await office.open('second') };
      const [away, other] =
        name === 'first' ? Object.values(writers) : Object.values(writers).reverse();
      const tab = office.forget(away as Writer);
      await tab.show();
      await tab.navigate(`${office.server.origin}/away`);
      await other?.write('a');
      await office.settle();
      await tab.back();
      // The write also proves that the page came from the back/forward cache, because a reloaded
      // page would have no editor.
      office.remember(away as Writer);
      await away?.write('b');
      await office.settle();
      await office.untilSockets(1);
      await other?.until({ statuses: ['connected'] });
    },
  );
});

describe('hocuspocus without sessionAwareness', () => {
  const start = setUpOffices('hocuspocus');
  const inRoom = (room: string) => ({ room, sessionAwareness: false });

  it('Y35: a tab whose token has expired before a failover stops reporting synced', async () => {
    const office = await start('tabs');
    const first = await office.open('first', inRoom('doc'));
    const second = await office.open('second', inRoom('other'));
    office.server.judge = () => 'deny';
    await office.forget(first).close();
    await second.until({ isSaved: false, closeCodes: [1006] });
    office.server.judge = () => 'write';
  });

  it('Y35, Y38: a socket that is in use closes before it becomes a plain one', async () => {
    const office = await start('tabs');
    await office.open('first', inRoom('doc'));
    const other = await office.open('second', { ...inRoom('other'), token: 'old' });
    office.server.judge = ({ token }) => (token === 'old' ? 'deny' : 'write');
    await office.open('second', { ...inRoom('doc'), tab: other.tab });
    await other.until({ isSaved: false, closeCodes: [1006] });
  });

  it('Y34, Y38: a second tab on one document gets a plain socket, and disturbs nobody', async () => {
    const office = await start('tabs');
    const first = await office.open('first', inRoom('doc'));
    const second = await office.open('second', inRoom('doc'));
    await second.write('a');
    await office.settle();
    await office.untilSockets(2);
    await first.until({ statuses: ['connected'] });
    await second.until({ statuses: ['connected'], closeCodes: [] });
    expect(await warningsOf(second)).toEqual([expect.stringContaining('sessionAwareness')]);
  });
});

describe('a hidden leader', () => {
  const start = setUpOffices('y-websocket', { throttleAfterS: 2, needsVisibility: true });

  it('Y31: serves the visible tab although its timers are throttled', async () => {
    const office = await start('tabs');
    const hidden = await office.open('hidden');
    await hidden.tab.tick();
    await hidden.tab.hide();
    await hidden.tab.untilThrottled();
    const visible = await office.open('visible');
    await visible.write('a');
    await (await office.colleague(visible)).write('b');
    await office.settle({ mayLinger: 'hidden' });
    await visible.until({ statuses: ['connected'] });
    await office.untilSockets(1);
  });
});
