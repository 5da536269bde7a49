import { once } from 'node:events';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { WebSocket } from 'ws';
import { Recorder } from '../../../src/testing/contracts/recorder.ts';
import type { Transport } from '../../../src/transport/transport.ts';
import { createSecret, websocket } from '../../../src/transport/websocket/index.ts';
import { ListeningEndpoint } from './listening-endpoint.ts';

const secret = createSecret();

describe('a WebSocket between members that share a secret', () => {
  let endpoint: ListeningEndpoint;
  const end = new AbortController();

  beforeEach(async () => {
    endpoint = await ListeningEndpoint.open({ secret });
  });

  afterEach(() => endpoint.close());

  function start(transport: Transport, id: string): Recorder {
    const recorder = new Recorder();
    transport.start(recorder, { cluster: 'orders', id, instance: id, signal: end.signal });
    return recorder;
  }

  /** Connects as an attacker that answers each message with `reply`. Returns the close code. */
  async function intrude(reply: (data: Buffer, count: number) => unknown): Promise<number> {
    const socket = new WebSocket(endpoint.url);
    let count = 0;
    socket.on('message', (data: Buffer) => {
      count += 1;
      const answer = reply(data, count);
      if (answer !== null) socket.send(answer as string);
    });
    const [code] = await once(socket, 'close');
    return code;
  }

  it('W6: becomes a link after mutual authentication and carries both lanes', async () => {
    const listener = start(endpoint.listener, 'edge');
    const transport = endpoint.dialer({ secret });
    const dialer = start(transport, 'ada');
    for (const one of [listener, dialer])
      await one.until('a link', () => one.links.length === 1, 5000);
    const [key = ''] = dialer.links;
    for (const lane of ['control', 'data'] as const) transport.send(key, Uint8Array.of(7), lane);
    await listener.until('both', () => listener.of('message').length === 2, 5000);
    await transport.close();
  });

  it.each([
    ['no secret', undefined],
    ['another secret', createSecret()],
  ])('W6: a member with %s gets no link, and both ends report a fault', async (_, other) => {
    const listener = start(endpoint.listener, 'edge');
    const transport = endpoint.dialer(other === undefined ? {} : { secret: other });
    const dialer = start(transport, 'eve');
    for (const one of [listener, dialer])
      await one.until('a fault', () => one.of('fault').length === 1, 5000);
    expect(listener.of('fault')[0]).toMatchObject({ code: 'peer-unauthenticated' });
    expect(dialer.of('fault')[0]).toMatchObject({ code: 'websocket-refused' });
    expect([...listener.of('linkUp'), ...dialer.of('linkUp')]).toEqual([]);
    await transport.close();
  });

  it.each(['orders', 'payroll'])(
    'W6: a client that guesses the cluster name %s learns nothing',
    async (cluster) => {
      start(endpoint.listener, 'edge');
      const received: string[] = [];
      const code = await intrude((data) => {
        received.push(String(data));
        return JSON.stringify({ v: 1, cluster, id: 'eve', instance: 'eve', nonce: 'n' });
      });
      expect([code, received.length]).toEqual([4401, 2]);
      expect(received.join()).not.toContain('orders');
    },
  );

  it('W6: the same secret does not link different clusters', async () => {
    const listener = start(endpoint.listener, 'edge');
    const transport = endpoint.dialer({ secret });
    transport.start(new Recorder(), {
      cluster: 'payroll',
      id: 'ada',
      instance: 'ada',
      signal: end.signal,
    });
    await listener.until('a fault', () => listener.of('fault').length === 1, 5000);
    expect(listener.of('linkUp')).toEqual([]);
    await transport.close();
  });

  it('W6: a proof cannot be replayed or reflected', async () => {
    const listener = start(endpoint.listener, 'edge');
    const sent: unknown[] = [];
    class Overheard extends WebSocket {
      override send(data: string): void {
        sent.push(data);
        super.send(data);
      }
    }
    const transport = endpoint.dialer({ secret, WebSocket: Overheard });
    const dialer = start(transport, 'ada');
    await dialer.until('a link', () => dialer.links.length === 1, 5000);
    await transport.close();
    const [greeting, proof] = sent;
    expect(await intrude((_, count) => (count === 1 ? greeting : proof))).toBe(4401);
    expect(await intrude((data, count) => (count === 1 ? greeting : data))).toBe(4401);
    expect(listener.of('linkUp').length).toBe(1);
  });

  it('W6: an attacker relaying between two listeners gets no link to either', async () => {
    const other = await ListeningEndpoint.open({ secret });
    const members = [start(endpoint.listener, 'edge'), start(other.listener, 'brink')];
    const sockets = [endpoint, other].map(({ url }) => new WebSocket(url));
    const opened = Promise.all(sockets.map((socket) => once(socket, 'open')));
    const [toOne, toOther] = sockets as [WebSocket, WebSocket];
    const pass = (from: WebSocket, to: WebSocket) =>
      from.on('message', (data, binary) => void opened.then(() => to.send(data, { binary })));
    pass(toOne, toOther);
    pass(toOther, toOne);
    const ends = await Promise.all(sockets.map((socket) => once(socket, 'close')));
    expect(ends.map(([code]) => code)).toContain(4401);
    expect(members.flatMap((member) => member.of('linkUp'))).toEqual([]);
    await other.close();
  });
});

it('W6c: an undefined secret throws instead of opening the cluster', () => {
  expect(() => websocket({ secret: undefined as never })).toThrow(
    'websocket(): secret is undefined',
  );
});
