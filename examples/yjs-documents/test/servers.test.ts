// Both printed servers, with plain providers.
import { once } from 'node:events';
import { HocuspocusProvider } from '@hocuspocus/provider';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { WebSocket } from 'ws';
import { WebsocketProvider } from 'y-websocket';
import * as Y from 'yjs';
import { PATIENTLY } from '../../common/tabs.ts';
import { Deployment } from './deployment.ts';

const poll = <Value>(read: () => Value) => expect.poll(read, PATIENTLY);

describe.each(['server.ts', 'y-websocket-server.ts'])('%s', (file) => {
  let server: Deployment;
  beforeAll(async () => {
    server = await Deployment.start(file);
  });
  afterAll(() => server.close());

  async function logIn(user: string) {
    const response = await fetch(`${server.origin}/sessions/${user}`, { method: 'POST' });
    const { token } = await response.json();
    const call = (method: string, name = '') =>
      fetch(`${server.origin}/api/notes?user=${user}&name=${name}`, {
        method,
        headers: { authorization: `Bearer ${token}` },
      });

    return {
      list: async () => (await call('GET')).json(),
      remove: (name: string) => call('DELETE', name),
      connect: (name: string, options = {}) => connect({ user, token, name, ...options }),
    };
  }

  function connect({ user, token, name, owner = user, origin = server.origin, doc = new Y.Doc() }) {
    const client = {
      doc,
      text: doc.getText(),
      state: 'connecting',
      close: (): unknown => undefined,
    };
    const url = server.origin.replace('http', 'ws');
    const onSynced = () => (client.state = 'synced');
    const onRefused = () => (client.state = 'refused');

    if (file === 'server.ts') {
      const provider = new HocuspocusProvider({
        ...{ url: `${url}?user=${user}`, name: `${owner}/${name}`, document: doc, token, onSynced },
        ...{ onAuthenticationFailed: onRefused, onClose: onRefused },
      });
      client.close = () => provider.destroy();
    } else {
      class Socket extends WebSocket {
        constructor(address: string) {
          super(address, { headers: { cookie: `token=${token}`, origin } });
        }
      }
      const options = { params: { user }, disableBc: true, WebSocketPolyfill: Socket };
      const provider = new WebsocketProvider(url, `${owner}/${name}`, doc, options);
      provider.on('sync', (isSynced) => isSynced && onSynced());
      provider.on('closed', onRefused);
      client.close = () => [provider.destroy(), provider.awareness.destroy()];
    }
    onTestFinished(client.close);
    return client;
  }

  const until = (client: { state: string }, state: string) => poll(() => client.state).toBe(state);
  const textOf = (owner: string, name: string) => server.stored(owner, name).getText().toString();

  it('stores an edit before anyone gets it, and none while its database is locked', async () => {
    const ada = await logIn('Ada');
    const [writer, reader] = [ada.connect('a'), ada.connect('a')];
    await Promise.all([until(writer, 'synced'), until(reader, 'synced')]);
    const arrived = new Promise((resolve) => reader.doc.once('update', resolve));
    writer.text.insert(0, 'Milk');
    await arrived;
    expect(textOf('Ada', 'a')).toBe('Milk');

    using lock = server.openDatabase();
    lock.exec('BEGIN IMMEDIATE');
    writer.text.insert(4, ', eggs');
    await until(writer, 'refused');
    const newcomer = ada.connect('a');
    await until(newcomer, 'synced');
    expect([reader, newcomer].map(({ text }) => String(text))).toEqual(['Milk', 'Milk']);
    expect(Object.keys((await ada.list()).versions)).toEqual(['a']);

    for (const client of [writer, reader, newcomer]) client.close();
    await server.stop('SIGKILL');
    lock.exec('ROLLBACK');
    await server.resume();
    const later = ada.connect('a');
    await until(later, 'synced');
    expect(String(later.text)).toBe('Milk');
  });

  it('changes a version for an edit, and not for a visit', async () => {
    const eve = await logIn('Eve');
    const writer = eve.connect('a');
    await until(writer, 'synced');
    expect((await eve.list()).versions).toEqual({});
    writer.text.insert(0, 'Milk');
    await poll(() => textOf('Eve', 'a')).toBe('Milk');
    const { versions } = await eve.list();
    writer.text.delete(0, 1);
    await poll(() => textOf('Eve', 'a')).toBe('ilk');
    expect((await eve.list()).versions).not.toEqual(versions);

    writer.close();
    await server.stop();
    await server.resume();
    const before = await eve.list();
    await until(eve.connect('a', { doc: writer.doc }), 'synced');
    // The server reads its messages in order, so it has handled the handshake by then.
    await until(eve.connect('a'), 'synced');
    expect(await eve.list()).toEqual(before);
  });

  it('keeps users apart, and a deleted note deleted', async () => {
    const [cy, bob] = [await logIn('Cy'), await logIn('Bob')];
    const note = cy.connect('groceries');
    note.text.insert(0, 'Milk');
    await poll(() => textOf('Cy', 'groceries')).toBe('Milk');

    const own = bob.connect('groceries');
    await until(own, 'synced');
    expect(String(own.text)).toBe('');
    await until(bob.connect('groceries', { owner: 'Cy' }), 'refused');
    await until(bob.connect('groceries', { user: 'Cy', owner: 'Cy' }), 'refused');
    await until(bob.connect('x'.repeat(201)), 'refused');
    if (file !== 'server.ts') await until(cy.connect('a', { origin: 'https://other' }), 'refused');

    await cy.remove('groceries');
    await until(note, 'refused');
    await until(cy.connect('groceries', { doc: note.doc }), 'refused');
    expect(await cy.list()).toEqual({ versions: {}, deleted: ['groceries'] });
    await cy.remove('..');
    expect((await cy.list()).deleted).toContain('..');
  });

  it('limits the size of a note, which can still shrink', async () => {
    const dan = await logIn('Dan');
    const note = dan.connect('a');
    const photos = note.doc.getMap('photos');
    const stored = () => [...server.stored('Dan', 'a').getMap('photos').keys()];
    await until(note, 'synced');
    photos.set('first', new Uint8Array(6_000_000));
    await poll(stored).toEqual(['first']);
    photos.set('second', new Uint8Array(6_000_000));
    await until(note, 'refused');
    expect(stored()).toEqual(['first']);

    note.close();
    photos.delete('first');
    dan.connect('a', { doc: note.doc });
    await poll(stored).toEqual(['second']);
  });

  it("limits a user's notes, apart from deleted ones", async () => {
    const fay = await logIn('Fay');
    using db = server.openDatabase();
    db.exec(`WITH RECURSIVE n (i) AS (SELECT 1 UNION SELECT i + 1 FROM n WHERE i < 5000)
      INSERT INTO notes SELECT 'Fay', i, x'0000', 'v' FROM n`);
    const note = fay.connect('new');
    note.text.insert(0, 'Milk');
    await until(note, 'refused');

    await fay.remove('1');
    fay.connect('new', { doc: note.doc });
    await poll(() => textOf('Fay', 'new')).toBe('Milk');
  });

  it('opens a database from before it had a table of edits', async () => {
    await server.stop();
    {
      using db = server.openDatabase();
      db.exec(`DROP TABLE edits; PRAGMA journal_mode = DELETE;
        INSERT INTO notes VALUES ('Gus', 'old', x'01010700040100044d696c6b00', 'v1');
        INSERT INTO notes VALUES ('Gus', 'gone', NULL, NULL)`);
    }
    await server.resume();

    const gus = await logIn('Gus');
    expect(await gus.list()).toEqual({ versions: { old: 'v1' }, deleted: ['gone'] });
    const note = gus.connect('old');
    await until(note, 'synced');
    note.text.insert(4, ', eggs');
    await poll(() => textOf('Gus', 'old')).toBe('Milk, eggs');
  });

  it.each([
    '01050200c4010001020161c4020001020162c40200020201632701016d016b020400020301710101010001',
    '01050200c4010101020161c4020001020162c40200020101632701016d016b020000020301710101010001',
  ])('still loads a note after a damaged edit that decodes (%#)', async (damaged) => {
    const ida = await logIn('Ida');
    const note = ida.connect(damaged);
    await until(note, 'synced');
    Y.applyUpdate(note.doc, Uint8Array.fromHex('01010100040100044d696c6b00'));
    await poll(() => textOf('Ida', damaged)).toBe('Milk');
    const { versions } = await ida.list();
    note.doc.emit('update', [Uint8Array.fromHex(damaged), null]);
    await poll(ida.list).not.toMatchObject({ versions });

    note.close();
    await server.stop('SIGKILL');
    await server.resume();
    const later = ida.connect(damaged);
    await until(later, 'synced');
    expect(String(later.text)).toBe('Milk');
  });

  it('survives malformed messages and addresses', async () => {
    const hal = await logIn('Hal');
    for (const path of ['/%', '//', '/Hal/%E0']) {
      const socket = new WebSocket(`${server.origin.replace('http', 'ws')}${path}?user=Hal`, {
        headers: { origin: server.origin },
      });
      await once(socket, 'open');
      socket.send(Uint8Array.of(255, 255, 255));
      await once(socket, 'close');
    }

    const note = hal.connect('a');
    await until(note, 'synced');
    note.doc.emit('update', [Uint8Array.of(9, 9, 9), null]);
    await until(note, 'refused');
    expect(await hal.list()).toEqual({ versions: {}, deleted: [] });
  });
});
