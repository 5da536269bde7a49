import { setTimeout as sleep } from 'node:timers/promises';
import { inspect } from 'node:util';
import { type DoyenNode, join, MemoryNetwork, memory } from '@doyen/core';
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { WebSocket } from 'ws';
import * as Y from 'yjs';
import { type HocuspocusOptions, hocuspocusProvider } from '../src/hocuspocus.ts';
import { type DoyenProvider, doyenProvider, type ProviderFault } from '../src/index.ts';
import { HocuspocusServer } from './hocuspocus-server.ts';
import { serve, until } from './real-server.ts';

// Real sockets, the real server, real time. Nodes with the same WebSocket class act as one page.

let server: HocuspocusServer;
let network: MemoryNetwork;
beforeEach(async () => {
  network = new MemoryNetwork();
  server = await new HocuspocusServer().start();
  onTestFinished(() => server.stop());
});

interface Tab {
  readonly node: DoyenNode;
  readonly provider: DoyenProvider;
  readonly faults: ProviderFault[];
}

async function joinAs(cluster = 'tabs'): Promise<DoyenNode> {
  const node = await join({ cluster, transport: memory({ network }), joinGraceMs: 50 });
  onTestFinished(() => node.leave());
  return node;
}

function watch(provider: DoyenProvider): Tab {
  const faults: ProviderFault[] = [];
  provider.on('fault', (fault) => faults.push(fault));
  return { node: provider.node as DoyenNode, provider, faults };
}

function newPage(): typeof WebSocket {
  return class extends WebSocket {} as typeof WebSocket;
}

async function open(options: Partial<HocuspocusOptions> = {}): Promise<Tab> {
  const node = options.node ?? (await joinAs());
  await until(() => node.leadership.current !== null);
  const defaults = { node, room: 'room', url: server.url, token: 'valid', WebSocket: newPage() };
  return watch(hocuspocusProvider(new Y.Doc(), { ...defaults, ...options }));
}

/** The first tab is the leader. */
async function openTwo(options?: Partial<HocuspocusOptions>): Promise<[Tab, Tab]> {
  return [await open(options), await open(options)];
}

function write({ provider }: Tab, text: string): void {
  provider.doc.getText('text').insert(0, text);
}

function saved(...tabs: Tab[]): Promise<void> {
  return until(() => tabs.every(({ provider }) => provider.synced && provider.unsynced === 0));
}

function textOf({ provider }: Tab): string {
  return provider.doc.getText('text').toString();
}

function namesOf({ provider }: Tab): string {
  return [...provider.awareness.getStates().values()]
    .map((state) => state['name'])
    .sort()
    .join();
}

describe('syncing', () => {
  test('Y19: an edit that is too large is reported, and does not stop the other documents', async () => {
    const page = { node: await joinAs(), WebSocket: newPage() };
    const [large, small] = [await open(page), await open({ ...page, room: 'small' })];
    const follower = await open();
    await saved(large, small, follower);
    write(follower, 'x'.repeat(1_500_000));
    await until(() => follower.faults.length > 0);
    write(small, 'saved');
    await saved(small);
    const fault = { code: 'upload-failed', closeCode: 1009 };
    expect([large.faults, follower.faults, small.faults]).toMatchObject([[fault], [fault], []]);
    expect(server.text('small')).toBe('saved');
    expect(server.urls.length).toBeLessThanOrEqual(6);
  });

  test('Y17: tabs share one socket, and exchange edits and cursors with an outside client', async () => {
    const [leader, follower] = await openTwo();
    await saved(leader, follower);
    expect(server.urls).toEqual(['/']);
    const outsider = await open({ node: await joinAs('outside') });
    const tabs = [leader, follower, outsider];
    for (const [at, tab] of tabs.entries()) {
      tab.provider.awareness.setLocalState({ name: at });
      write(tab, String(at));
    }
    await until(() => tabs.every((tab) => namesOf(tab) === '0,1,2' && textOf(tab).length === 3));
    await leader.node.leave();
    outsider.provider.awareness.setLocalState({ name: 3 });
    await until(() => namesOf(follower) === '1,3' && namesOf(outsider) === '1,3');
    outsider.provider.destroy();
    await until(() => namesOf(follower) === '1' && server.open === 1);
    expect(tabs.flatMap(({ faults }) => faults)).toEqual([]);
  });

  test('Y3d: after a handover, cursors keep their client IDs and go with their connection', async () => {
    const [first, second] = await openTwo();
    const colleague = await open({ node: await joinAs('another browser') });
    for (const [name, { provider }] of Object.entries({ first, second, colleague }))
      provider.awareness.setLocalState({ name });
    await until(() => namesOf(colleague) === 'colleague,first,second');
    await first.node.leadership.resign();
    await until(() => server.logins.length === 3);
    await saved(first, second);
    await until(
      () => server.names().length === 3 && namesOf(colleague) === 'colleague,first,second',
    );
    const states = colleague.provider.awareness.getStates();
    expect(states.get(first.provider.doc.clientID)).toEqual({ name: 'first' });
    expect(states.get(second.provider.doc.clientID)).toEqual({ name: 'second' });

    server.validTokens.clear();
    server.connections().at(-1)?.webSocket.terminate();
    await until(() => namesOf(colleague) === 'colleague', 2000);
    expect(namesOf(first)).toBe('colleague,first,second');
  });

  test('Y17, Y4: edits made during a restart stay unsynced until the server has them all', async () => {
    const [leader, follower] = await openTwo();
    write(leader, 'x');
    await saved(leader, follower);
    await server.stop();
    await until(() => follower.provider.status === 'connecting');
    for (const digit of '123456') write(follower, digit);
    follower.provider.doc.getText('text').delete(6, 1);
    let resume = (): void => undefined;
    server.stall = new Promise((resolve) => {
      resume = resolve;
    });
    await server.start();
    await until(() => server.connections().length === 1);
    await sleep(300);
    expect([server.text(), follower.provider.unsynced]).toEqual(['x', 7]);
    resume();
    await follower.provider.whenSynced();
    expect(server.text()).toBe('654321');
  });

  test('Y17: a read-only user receives edits, and their own stay unsynced', async () => {
    server.validTokens.add('reader');
    const readers = await openTwo({ token: 'reader' });
    const writer = await open({ node: await joinAs('outside') });
    write(writer, 'theirs');
    await until(() => textOf(readers[1]) === 'theirs');
    await saved(writer, ...readers);
    const flags = [writer, ...readers].map(({ provider }) => provider.isReadOnly);
    expect(flags).toEqual([false, true, true]);
    write(readers[0], 'mine');
    readers[1].provider.doc.getText('text').delete(0, 1);
    await sleep(1500);
    expect(readers.map(({ provider }) => provider.unsynced)).toEqual([1, 1]);
    expect(server.text()).toBe('theirs');
  });

  test('Y19: upload-failed ends when the user becomes read-only, because nothing will be confirmed', async () => {
    let token = 'valid';
    const tabs = await openTwo({ token: () => token });
    const faults = () =>
      String(tabs.map(({ provider }) => provider.connectionFault?.code ?? 'none'));
    await saved(...tabs);
    // The server drops each connection that sends the edit, as a failing storage hook does.
    server.rejects = (message) => token === 'valid' && Buffer.from(message).includes('poison');
    write(tabs[1], 'poison');
    await until(() => faults() === 'upload-failed,upload-failed');
    server.validTokens.add('reader');
    token = 'reader';
    await until(() => faults() === 'none,none');
    expect([tabs[1].provider.isReadOnly, tabs[1].provider.unsynced]).toEqual([true, 1]);
  });

  test('Y8c: a new provider takes the place of a disconnected one', async () => {
    const page = { node: await joinAs(), WebSocket: newPage() };
    const [first, other] = [await open(page), await open()];
    write(first, 'before');
    await saved(first, other);
    first.provider.disconnect();
    const second = await open(page);
    await saved(second);
    write(second, 'after ');
    await saved(second, other);
    expect([second, other].map(textOf)).toEqual(['after before', 'after before']);
  });

  test('Y8: invalid options are rejected by name', async () => {
    const options = { node: await joinAs(), room: 'room', WebSocket };
    const attempt = (more: object) => () =>
      hocuspocusProvider(new Y.Doc(), { ...options, ...more } as never);
    expect(attempt({})).toThrow(/hocuspocusProvider\(\).*url/);
    expect(attempt({ url: server.url, token: 1 })).toThrow(/token must be/);
    expect(attempt({ url: server.url, params: {} })).toThrow(/params/);
  });
});

describe('tokens', () => {
  test('Y12, Y14: a rejected token is a fault in every tab, and a renewed one is picked up', async () => {
    let token = 'stale';
    const tabs = await openTwo({ token: async () => token });
    await until(() => tabs.every(({ faults }) => faults.length > 0));
    for (const { faults } of tabs) {
      expect(faults[0]).toMatchObject({ code: 'refused', closeCode: 4401 });
    }
    token = 'valid';
    await saved(...tabs);
    expect(tabs.map(({ provider }) => provider.connectionFault)).toEqual([null, null]);
  });

  test('Y15: a follower recovers with a fixed token that only it has', async () => {
    const [leader, follower] = await openTwo({ token: 'stale' });
    write(leader, 'kept');
    await until(() => follower.faults.length > 0);
    follower.provider.destroy();
    const again = await open({ node: follower.node });
    again.provider.reconnect();
    await saved(leader, again);
    expect([server.text(), again.node.leadership.isSelf]).toEqual(['kept', true]);
  });

  test('Y17: answers a token request, and reconnects if token() throws', async () => {
    server.validTokens.add('next').add('last');
    const token = vi.fn(async () => 'last');
    token.mockResolvedValueOnce('valid').mockResolvedValueOnce('next');
    token.mockRejectedValueOnce(new Error('offline'));
    const tab = await open({ token });
    await saved(tab);
    server.connections()[0]?.requestToken();
    await until(() => server.logins.length === 2);
    expect(server.urls).toHaveLength(1);
    server.connections()[0]?.requestToken();
    await until(() => server.logins.length === 3);
    await saved(tab);
    expect(server.logins).toEqual(['room:valid', 'room:next', 'room:last']);
  });

  test('Y16: neither faults nor messages between members hold a token that the server quotes', async () => {
    const token = 'eyJ-secret-secret';
    const node = await joinAs();
    const send = vi.spyOn(node.channel('doyen.yjs.v1/room'), 'send');
    const tabs = [await open({ node, token }), await open({ token })];
    await until(() => tabs.every(({ faults }) => faults.length > 0));
    const sent = send.mock.calls.map(([, bytes]) => Buffer.from(bytes as Uint8Array)).join();
    for (const text of [sent, ...tabs.map(({ faults }) => inspect(faults))]) {
      expect(text).toContain('*** has expired');
      expect(text).not.toContain('secret');
    }
  });

  test('Y16: a token() that returns no string is a fault that does not quote it', async () => {
    const [leader, follower] = await openTwo({ token: () => ({ jwt: 'secret' }) as never });
    await until(() => follower.faults.length > 0);
    expect(leader.faults).toMatchObject([{ code: 'refused', cause: expect.any(TypeError) }]);
    expect(follower.faults).toMatchObject([{ code: 'refused', closeCode: 0 }]);
    expect(inspect(leader.faults)).not.toContain('secret');
  });
});

describe('documents in one page', () => {
  test('Y18: share a socket across nodes, each with its own token, until the last one closes', async () => {
    server.validTokens.add('other');
    const page = { WebSocket: newPage() };
    const one = await open({ ...page, room: 'one' });
    const two = await open({ ...page, room: 'two', node: one.node });
    const three = await open({ ...page, room: 'three', node: await joinAs('b'), token: 'other' });
    for (const tab of [one, two, three]) write(tab, tab.provider.room);
    await saved(one, two, three);
    expect(['one', 'two', 'three'].map((room) => server.text(room)).join()).toBe('one,two,three');
    expect(server.logins.sort()).toEqual(['one:valid', 'three:other', 'two:valid']);
    two.provider.destroy();
    await until(() => server.connections('two').length === 0);
    // The round trip shows that the server's reply to the closing has arrived.
    write(one, '!');
    await saved(one);
    const reopened = await open({ ...page, room: 'two', node: one.node });
    await saved(reopened);
    expect([textOf(reopened), server.urls.length]).toEqual(['two', 1]);
    for (const { provider } of [one, reopened, three]) provider.destroy();
    await until(() => server.open === 0);
  });

  test('Y18: one that is denied or closed by the server recovers without disturbing another', async () => {
    const page = { WebSocket: newPage() };
    const steady = await open(page);
    await saved(steady);
    const statuses: string[] = [];
    steady.provider.on('status', ({ status }) => statuses.push(status));
    let token = 'stale';
    const other = await open({ ...page, node: steady.node, room: 'other', token: () => token });
    await until(() => other.faults.length > 0);
    expect(server.urls).toHaveLength(1);
    await until(() => other.faults.length > 1 && server.open === 1);
    await saved(await open({ ...page, node: steady.node, room: 'third' }));
    expect(server.connections('third')[0]?.socketId).toBe(server.connections()[0]?.socketId);
    token = 'valid';
    await saved(other);
    server.connections('other')[0]?.close();
    write(other, 'b');
    write(steady, 'a');
    await saved(other, steady);
    expect([server.text(), server.text('other')]).toEqual(['a', 'b']);
    expect([statuses, steady.faults]).toEqual([[], []]);
    await until(() => server.open === 2);
  });

  test('Y18: two users of the same document keep their own permissions', async () => {
    server.validTokens.add('reader');
    const page = { WebSocket: newPage() };
    const writer = await open(page);
    const reader = await open({ ...page, node: await joinAs('reader'), token: 'reader' });
    await saved(writer, reader);
    write(reader, 'no');
    write(writer, 'yes');
    await until(() => textOf(reader).includes('yes'));
    expect([server.text(), reader.provider.unsynced, server.open]).toEqual(['yes', 1, 2]);
  });

  test('Y18: share a socket again after a server restart', async () => {
    const page = { WebSocket: newPage(), node: await joinAs() };
    const docs = [await open({ ...page, room: 'one' }), await open({ ...page, room: 'two' })];
    await saved(...docs);
    await server.stop();
    for (const tab of docs) write(tab, 'offline');
    await server.start();
    await saved(...docs);
    expect([server.text('one'), server.text('two'), server.open]).toEqual([
      'offline',
      'offline',
      1,
    ]);
  });
});

test('Y13, Y14: a server that speaks the other protocol is sync-failed in every tab', async () => {
  const yWebsocket = await serve();
  onTestFinished(() => yWebsocket.close());
  // Both servers log what they cannot parse.
  const log = vi.spyOn(console, 'error').mockReturnValue();
  onTestFinished(() => log.mockRestore());
  const tabs = await openTwo({ url: yWebsocket.url });
  for (const node of [await joinAs('plain'), await joinAs('plain')]) {
    const options = { node, room: 'room', url: server.url, WebSocket };
    tabs.push(watch(doyenProvider(new Y.Doc(), options)));
  }
  const hasFailed = ({ faults }: Tab) => faults.some(({ code }) => code === 'sync-failed');
  await until(() => tabs.every(hasFailed), 20_000);
  expect(tabs.map(({ provider }) => provider.synced)).not.toContain(true);
});
