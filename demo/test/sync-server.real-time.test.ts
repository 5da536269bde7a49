import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { type ClientOptions, WebSocket } from 'ws';
import { WebsocketProvider } from 'y-websocket';
import * as Y from 'yjs';
import { NodeAdapter } from '../backend/node-adapter.mjs';
import { SAMPLES } from '../backend/samples.mjs';
import { SYNC_LIMITS, SyncServer } from '../backend/sync-server.mjs';

/** The server's limit of notebooks. */
const USERS = 32;
const SAMPLE_LENGTHS = { Picnic: SAMPLES.Picnic.length, Books: SAMPLES.Books.length, Ideas: 0 };

let http: Server;
let sync: SyncServer;

beforeEach(async () => {
  sync = new SyncServer();
  const adapter = new NodeAdapter(sync, SYNC_LIMITS);
  http = createServer((request, response) => {
    if (!adapter.handle(request, response)) response.writeHead(404).end();
  });
  adapter.attach(http);
  await new Promise<void>((resolve) => http.listen(0, '127.0.0.1', resolve));
});

afterEach(async () => {
  sync.stop();
  http.closeAllConnections();
  await new Promise((resolve) => http.close(resolve));
});

const host = (): string => `127.0.0.1:${(http.address() as AddressInfo).port}`;

test('counts sockets per user', async () => {
  await Promise.all([open('a'), open('a'), open('b')]);
  for (const [name, sockets] of Object.entries({ a: 2, b: 1, c: 0 })) {
    const answer = await fetch(`http://${host()}/sync/${name}`);
    expect(await answer.json()).toEqual({
      sockets,
      characters: SAMPLE_LENGTHS,
      isRestarting: false,
      version: expect.any(String),
    });
  }
});

test('rejects cross-origin sockets and unknown paths', async () => {
  await expect(open('a', { origin: 'http://elsewhere.example' })).rejects.toThrow('403');
  expect((await fetch(`http://${host()}/sync/${'n'.repeat(65)}`)).status).toBe(404);
  await expect(open('a', {}, 'constructor')).rejects.toThrow('404');
});

test('an oversized document is closed permanently', async () => {
  const doc = new Y.Doc();
  const socket = await open('a');
  const closed = closeCode(socket);
  // Exceed the document limit in two updates, because one would exceed the message limit.
  for (const half of ['x', 'y']) {
    const before = Y.encodeStateVector(doc);
    doc.getText('text').insert(0, half.repeat(2_100_000));
    socket.send(updateMessage(Y.encodeStateAsUpdate(doc, before)));
  }
  expect(await closed).toBe(4413);
  expect(await closeCode(await open('a'))).toBe(4413);
  expect(sync.sockets('b')).toBe(0);
});

test('the oldest idle notebook is evicted to make room', async () => {
  for (let at = 0; at < USERS; at += 1) await open(`d${at}`);
  await expect(open('more')).rejects.toThrow('503');
  const idle = await open('d3');
  expect(sync.sockets('d3')).toBe(2);
  for (const socket of [idle, ...(opened.get('d3') ?? [])]) socket.terminate();
  await expect.poll(() => sync.sockets('d3')).toBe(0);
  await open('more');
  expect(sync.sockets('more')).toBe(1);
});

test('a stopped server closes its sockets and responds with 503', async () => {
  const closed = closeCode(await open('a'));
  sync.stop();
  await closed;
  expect((await fetch(`http://${host()}/sync/a`)).status).toBe(503);
  await expect(open('a')).rejects.toThrow('503');
});

test('a restart drops, forgets and refuses one user, and leaves the others alone', async () => {
  const ask = async (name: string, init?: RequestInit) =>
    (await fetch(`http://${host()}/sync/${name}`, init)).json();
  const running = { isRestarting: false, sockets: 1, characters: { Ideas: 3 } };
  const { version } = await ask('a');

  const doc = new Y.Doc();
  doc.getText('text').insert(0, 'abc');
  const [a, b] = await Promise.all([open('a'), open('b')]);
  for (const socket of [a, b]) socket.send(updateMessage(Y.encodeStateAsUpdate(doc)));
  await expect.poll(() => Promise.all([ask('a'), ask('b')])).toMatchObject([running, running]);

  const closed = closeCode(a);
  expect(await ask('a', { method: 'POST' })).toEqual({
    isRestarting: true,
    sockets: 0,
    characters: SAMPLE_LENGTHS,
    version: expect.not.stringMatching(version),
  });
  await expect(open('a')).rejects.toThrow('503');
  expect(await closed).toBe(1006);

  await ask('b', { method: 'POST', headers: { origin: 'http://elsewhere.example' } });
  expect(await ask('b')).toMatchObject(running);
});

test('providers exchange text and cursors, and a lost socket takes its cursor with it', async () => {
  const ada = connect('a');
  ada.doc.getText('text').insert(0, 'abc');
  ada.awareness.setLocalState({ name: 'Ada' });
  await expect.poll(() => ada.synced).toBe(true);

  const bob = connect('a');
  const cursorOfAda = () => bob.awareness.getStates().get(ada.doc.clientID);
  await expect.poll(() => bob.doc.getText('text').toString()).toBe('abc');
  await expect.poll(cursorOfAda).toEqual({ name: 'Ada' });
  bob.doc.getText('text').insert(3, 'd');
  await expect.poll(() => ada.doc.getText('text').toString()).toBe('abcd');

  // Unlike `disconnect()`, this lets the provider say nothing before it goes.
  ada.shouldConnect = false;
  ada.ws?.close();
  await expect.poll(cursorOfAda).toBeUndefined();
});

test('a lone provider hears its own cursor, which keeps it from reconnecting', async () => {
  const ada = connect('a');
  await expect.poll(() => ada.synced).toBe(true);
  const frames: string[] = [];
  ada.ws?.addEventListener('message', ({ data }) => frames.push(Buffer.from(data).toString()));

  ada.awareness.setLocalState({ name: 'Ada' });
  await expect.poll(() => frames.join()).toContain('"Ada"');
});

test.each([
  ['text', 'hello'],
  ['an empty frame', new Uint8Array()],
  ['an unknown sync step', Uint8Array.of(0, 9)],
  ['a truncated cursor', Uint8Array.of(1, 2, 1, 200)],
])('%s closes only the socket that sent it', async (_name, frame) => {
  const [sender] = await Promise.all([open('a'), open('a')]);
  const closed = closeCode(sender);
  sender.send(frame);

  expect(await closed).toBe(1007);
  await expect.poll(() => sync.sockets('a')).toBe(1);
});

test('a socket that stops answering pings is dropped', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const [silent, healthy] = await Promise.all([open('a', { autoPong: false }), open('a')]);
  const closed = closeCode(silent);

  vi.advanceTimersByTime(30_000);
  await once(healthy, 'ping');
  // The server answers this ping after it has read the pong that precedes it.
  healthy.ping();
  await once(healthy, 'pong');
  vi.advanceTimersByTime(30_000);

  expect(await closed).toBe(1006);
  await expect.poll(() => sync.sockets('a')).toBe(1);
});

function connect(user: string): WebsocketProvider {
  const provider = new WebsocketProvider(`ws://${host()}/sync/${user}`, 'Ideas', new Y.Doc(), {
    WebSocketPolyfill: WebSocket as unknown as typeof globalThis.WebSocket,
    disableBc: true,
  });
  onTestFinished(() => {
    provider.destroy();
    provider.doc.destroy();
  });
  return provider;
}

/** Sockets by user. */
const opened = new Map<string, WebSocket[]>();

async function open(user: string, options: ClientOptions = {}, note = 'Ideas'): Promise<WebSocket> {
  const socket = new WebSocket(`ws://${host()}/sync/${user}/${note}`, options);
  await new Promise((resolve, reject) => {
    socket.once('open', resolve);
    socket.once('error', reject);
  });
  opened.set(user, [...(opened.get(user) ?? []), socket]);
  return socket;
}

function closeCode(socket: WebSocket): Promise<number> {
  return new Promise((resolve) => socket.once('close', resolve));
}

/** Encodes a y-websocket sync update message. */
function updateMessage(update: Uint8Array): Uint8Array {
  const head = [0, 2];
  let rest = update.length;
  for (; rest > 127; rest >>>= 7) head.push((rest & 127) | 128);
  return Buffer.concat([Uint8Array.of(...head, rest), update]);
}
