import { once } from 'node:events';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { WebSocket } from 'ws';
import {
  combine,
  type DoyenNode,
  join,
  type Transport,
  type TransportHandler,
} from '../../../src/index.ts';
import { Recorder } from '../../../src/testing/contracts/recorder.ts';
import { type WebSocketTransport, websocket } from '../../../src/transport/websocket/index.ts';
import { ListeningEndpoint } from './listening-endpoint.ts';

/** A generous timeout for loaded machines. */
const WITHIN = { timeout: 20_000 };

describe('WebSocket links', () => {
  let endpoint: ListeningEndpoint;
  const ended: (() => unknown)[] = [];

  beforeEach(async () => {
    endpoint = await ListeningEndpoint.open({ maxLinks: 3 });
  });

  afterEach(async () => {
    for (const end of ended.splice(0)) await end();
    await endpoint.close();
  });

  function start(transport: WebSocketTransport, id: string, cluster = 'orders'): Recorder {
    const recorder = new Recorder();
    const { signal } = new AbortController();
    transport.start(recorder, { cluster, id, instance: `${id}-1`, signal });
    ended.push(() => transport.close());
    return recorder;
  }

  async function enter(id: string, transport: Transport) {
    const node = await join({ cluster: 'orders', id, transport });
    ended.push(() => node.leave());
    return node;
  }

  /** Connects a raw socket and returns its close code and reason. */
  async function intrude(first?: string | Uint8Array): Promise<[code: number, reason: string]> {
    const socket = new WebSocket(endpoint.url);
    await once(socket, 'open');
    if (first !== undefined) socket.send(first);
    const [code, reason] = await once(socket, 'close');
    return [code, String(reason)];
  }

  const names = (node: DoyenNode) => node.members.map(({ id }) => id);

  it('W8: dial-only members reach each other through the listener', async () => {
    const nodes = [await enter('edge', endpoint.listener)];
    for (const id of ['ada', 'bob']) nodes.push(await enter(id, endpoint.dialer()));
    await vi.waitUntil(() => nodes.every((node) => names(node).length === 3), { timeout: 10_000 });
    const leaders = new Set(nodes.map(({ leadership }) => leadership.current?.id));
    expect([...leaders]).toHaveLength(1);
    const [, ada, bob] = nodes;
    const heard = new Promise((resolve) => {
      bob
        ?.channel('chat')
        .addEventListener('message', ({ from, data }) => resolve([from.id, ...data]));
    });
    await vi.waitUntil(() => ada?.channel('chat').send('bob', Uint8Array.of(7)) === 'sent', WITHIN);
    expect(await heard).toEqual(['ada', 7]);
  });

  it('M14: combine() neither loses nor duplicates messages when sockets break', async () => {
    const other = await ListeningEndpoint.open();
    ended.push(() => other.close());
    const ada = await enter('ada', combine(endpoint.dialer(), other.dialer()));
    const edge = await enter('edge', combine(endpoint.listener, other.listener));
    const heard: (number | undefined)[] = [];
    edge.channel('work').addEventListener('message', ({ data }) => heard.push(data[0]));
    for (let number = 0; number < 200; number += 1) {
      const data = Uint8Array.of(number);
      await vi.waitUntil(() => ada.channel('work').send('edge', data) !== 'dropped', WITHIN);
      if (number % 40 === 10) endpoint.sockets.at(-1)?.terminate();
      if (number % 40 === 30) other.sockets.at(-1)?.terminate();
    }
    await vi.waitUntil(() => heard.length >= 200, WITHIN);
    expect(heard).toEqual([...Array(200).keys()]);
  });

  it('W8: a lost link reconnects and reports one fault', async () => {
    const listener = start(endpoint.listener, 'edge');
    const dialer = start(endpoint.dialer(), 'ada');
    await dialer.until('a link', () => dialer.links.length === 1, 5000);
    endpoint.sockets[0]?.terminate();
    await dialer.until('another', () => dialer.of('linkUp').length === 2, 5000);
    expect(dialer.of('linkDown').map(({ why }) => why)).toEqual(['failed']);
    expect(dialer.of('fault').map(({ code }) => code)).toEqual(['websocket-unreachable']);
    await listener.until('a link', () => listener.links.length === 1, 5000);
  });

  it('W8: a node from another cluster is refused and reports a fault', async () => {
    const listener = start(endpoint.listener, 'edge');
    const dialer = start(endpoint.dialer(), 'ada', 'letters');
    await dialer.until('a fault', () => dialer.of('fault').length === 1, 5000);
    expect(dialer.of('fault')[0]).toMatchObject({ code: 'websocket-refused' });
    expect(dialer.of('fault')[0]?.message).toContain('another cluster');
    expect(listener.of('linkUp')).toEqual([]);
  });

  it('W8: a dialer that was refused connects once the listener has room', async () => {
    const listener = start(endpoint.listener, 'edge');
    const first = endpoint.dialer();
    start(first, 'ada');
    for (const id of ['bob', 'cy']) start(endpoint.dialer(), id);
    await listener.until('three links', () => listener.links.length === 3, 5000);
    const dialer = start(endpoint.dialer(), 'dee');
    await dialer.until('a fault', () => dialer.of('fault').length === 1, 5000);
    expect(dialer.of('fault')[0]).toMatchObject({ code: 'websocket-refused' });
    await first.close();
    await dialer.until('a link', () => dialer.links.length === 1, 5000);
  });

  it.each([
    ['is not a greeting', 'hello'],
    ['is bytes', Uint8Array.of(1, 2)],
    ['has another version', JSON.stringify({ v: 2, cluster: 'orders', id: 'a', instance: 'a' })],
    [
      'has a name that is too long',
      JSON.stringify({ v: 1, cluster: 'orders', id: 'a'.repeat(200), instance: 'a' }),
    ],
    [
      'is endless',
      JSON.stringify({ v: 1, cluster: 'orders', id: 'a', instance: 'a', more: 'x'.repeat(10_000) }),
    ],
  ])('W8: a socket whose first message %s is closed', async (_, first) => {
    const listener = start(endpoint.listener, 'edge');
    expect(await intrude(first)).toEqual([4400, 'no greeting']);
    expect(listener.of('linkUp')).toEqual([]);
  });

  it('W8: garbage after the greeting closes only that link', async () => {
    const listener = start(endpoint.listener, 'edge');
    const dialer = start(endpoint.dialer(), 'ada');
    await dialer.until('a link', () => dialer.links.length === 1, 5000);
    const socket = new WebSocket(endpoint.url);
    await once(socket, 'open');
    socket.send(JSON.stringify({ v: 1, cluster: 'orders', id: 'eve', instance: 'eve' }));
    socket.send('and now?');
    expect(await once(socket, 'close')).toEqual([4400, Buffer.from('no frame')]);
    await listener.until('one left', () => listener.links.length === 1, 5000);
    expect(dialer.links).toHaveLength(1);
  });

  it('W8: at maxLinks, pending sockets are evicted but established links are not', async () => {
    const listener = start(endpoint.listener, 'edge');
    const silent = Array.from({ length: 3 }, () => new WebSocket(endpoint.url));
    await Promise.all(silent.map((socket) => once(socket, 'open')));
    const isClosed = Promise.race(silent.map((socket) => once(socket, 'close')));
    for (let i = 0; i < 3; i += 1) start(endpoint.dialer(), `member ${i}`);
    expect(await isClosed).toEqual([4503, Buffer.from('full')]);
    await listener.until('all members', () => listener.links.length === 3, 5000);
    expect(await intrude()).toEqual([4503, 'full']);
    expect(listener.links.length).toBe(3);
  });

  it('W8: a node that dials its own address gets no link to itself', async () => {
    const url = endpoint.url;
    const transport = websocket({ url, secret: 'none', WebSocket });
    endpoint.server.removeAllListeners('connection');
    endpoint.server.on('connection', (socket) => transport.accept(socket));
    const recorder = start(transport, 'edge');
    await recorder.until('a fault', () => recorder.of('fault').length > 0, 5000);
    expect(recorder.of('linkUp')).toEqual([]);
  });

  it('W8f: replicas with one list skip themselves, and prefer one of their two links', async () => {
    const other = await ListeningEndpoint.open();
    ended.push(() => other.close());
    const recorders = [endpoint, other].map(({ server }, index) => {
      const transport = websocket({ url: [endpoint.url, other.url], secret: 'none', WebSocket });
      server.removeAllListeners('connection');
      server.on('connection', (socket) => transport.accept(socket));
      return start(transport, `replica ${index}`);
    });
    const spies = new Map(
      recorders.map((recorder) => [
        recorder,
        vi.spyOn<TransportHandler, 'linkUp'>(recorder, 'linkUp'),
      ]),
    );
    for (const [recorder, linkUp] of spies) {
      await vi.waitUntil(() => recorder.links.length === 2 && recorder.of('discovery')[0], WITHIN);
      expect(linkUp.mock.calls.map(([, info]) => info?.cost)).toEqual([2, 3]);
      expect(recorder.of('fault')).toEqual([]);
    }
  });

  it('W8f: discovery waits for the slowest URL', async () => {
    const slow = await ListeningEndpoint.open();
    ended.push(() => slow.close());
    start(endpoint.listener, 'fast');
    const dialer = start(
      websocket({ url: [endpoint.url, slow.url], secret: 'none', WebSocket }),
      'ada',
    );
    await dialer.until('a link', () => dialer.links.length === 1, 5000);
    expect(dialer.of('discovery')).toEqual([]);
    start(slow.listener, 'slow');
    await dialer.until('discovery', () => dialer.of('discovery').length === 1, 5000);
  });

  it('W8: sockets wait for the node to start and are closed once it leaves', async () => {
    const dialer = start(endpoint.dialer(), 'ada');
    await vi.waitUntil(() => endpoint.sockets.length === 1, WITHIN);
    start(endpoint.listener, 'edge');
    await dialer.until('a link', () => dialer.links.length === 1, 5000);
    await endpoint.listener.close();
    await dialer.until('its end', () => dialer.links.length === 0, 5000);
    expect(dialer.of('linkDown').map(({ why }) => why)).toEqual(['closed']);
    expect(await intrude()).toEqual([1001, 'left']);
  });

  it('W8: errors name the invalid option', () => {
    expect(() => websocket({ url: 'https://example.org', secret: 'none' })).toThrow(
      'url must be a ws: or wss: URL',
    );
    expect(() => websocket({ url: [], secret: 'none' })).toThrow('Pass the URL of every replica');
    expect(() => websocket({ url: ['ws://a', 'b:80'], secret: 'none' })).toThrow(
      'url[1] must be a ws: or wss: URL',
    );
    expect(() => websocket({ secret: 'none', maxLinks: 0 })).toThrow('maxLinks must be');
    expect(() => websocket({ address: 'ws://a' } as never)).toThrow('unknown option "address"');
    expect(() => websocket({ secret: 'none' }).accept({} as never)).toThrow(
      'socket must be a WebSocket with send, close, addEventListener, got an object',
    );
  });
});
