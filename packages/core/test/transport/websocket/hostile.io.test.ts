import { once } from 'node:events';
import { connect } from 'node:net';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { WebSocket } from 'ws';
import { Recorder } from '../../../src/testing/contracts/recorder.ts';
import { type WebSocketTransport, websocket } from '../../../src/transport/websocket/index.ts';
import { ListeningEndpoint } from './listening-endpoint.ts';

describe('misbehaving sockets', () => {
  let endpoint: ListeningEndpoint;
  const started: WebSocketTransport[] = [];

  beforeEach(async () => {
    endpoint = await ListeningEndpoint.open({ maxLinks: 1 });
  });

  afterEach(async () => {
    await Promise.all(started.splice(0).map((transport) => transport.close()));
    await endpoint.close();
  });

  function start(transport: WebSocketTransport, id: string, recorder = new Recorder()): Recorder {
    const { signal } = new AbortController();
    transport.start(recorder, { cluster: 'orders', id, instance: `${id}-1`, signal });
    started.push(transport);
    return recorder;
  }

  /** Opens a raw socket and sends an illegal frame. */
  async function sendIllegalFrame(): Promise<void> {
    const port = Number(new URL(endpoint.url).port);
    const socket = connect(port, '127.0.0.1');
    const key = Buffer.alloc(16).toString('base64');
    socket.write(
      `GET / HTTP/1.1\r\nHost: x\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Key: ${key}\r\nSec-WebSocket-Version: 13\r\n\r\n`,
    );
    await once(socket, 'data');
    socket.write(Buffer.from([0x8f, 0x00]));
    await once(socket.resume(), 'close');
  }

  it.each([
    ['before the node starts', async () => undefined],
    [
      'above maxLinks',
      async () => {
        start(endpoint.listener, 'edge');
        await once(new WebSocket(endpoint.url), 'open');
      },
    ],
    ['after the node has left', () => endpoint.listener.close()],
  ])(
    'W8: an illegal frame on a socket accepted %s does not crash the process',
    async (_, prepare) => {
      // An unhandled error event would crash the process and fail the test.
      await prepare();
      await sendIllegalFrame();
      expect(endpoint.sockets.at(-1)?.readyState).toBeGreaterThanOrEqual(WebSocket.CLOSING);
    },
  );

  it('W8: a socket may be accepted long after it was opened', async () => {
    const dialer = start(endpoint.dialer(), 'ada');
    const [socket] = await once(endpoint.server, 'connection');
    // Simulate application code holding the socket before admitting it.
    await new Promise((resolve) => setTimeout(resolve, 100));
    expect(dialer.reports).toEqual([]);
    expect(socket.readyState).toBe(WebSocket.OPEN);
    const listener = start(endpoint.listener, 'edge');
    await listener.until('a link', () => listener.links.length === 1, 5000);
    expect(dialer.links).toHaveLength(1);
    expect(dialer.of('fault')).toEqual([]);
  });

  it('W8: a throwing WebSocket constructor counts as an outage and is retried', async () => {
    start(endpoint.listener, 'edge');
    let count = 0;
    class Moody extends WebSocket {
      constructor(url: string) {
        count += 1;
        if (count < 3) throw new Error('not now');
        super(url);
      }
    }
    const dialer = start(endpoint.dialer({ WebSocket: Moody }), 'ada');
    await dialer.until('a link', () => dialer.links.length === 1, 10_000);
    expect(dialer.of('fault').map(({ message }) => message)).toEqual([
      `websocket(): cannot connect to ${endpoint.url} (1006, Error: not now). Retrying.`,
    ]);
  });

  it('W8: every socket is closed even if close() throws', async () => {
    const closed: string[] = [];
    const socket = (name: string) => ({
      binaryType: '',
      readyState: 1,
      send: () => undefined,
      addEventListener: () => undefined,
      close: () => {
        closed.push(name);
        throw new Error('too late');
      },
    });
    const transport = websocket({ secret: 'none' });
    transport.accept(socket('one'));
    transport.accept(socket('two'));
    await transport.close();
    transport.accept(socket('late'));
    expect(closed).toEqual(['one', 'two', 'late']);
  });

  it('W8: nothing is reported after a handler closes the transport', async () => {
    start(endpoint.listener, 'edge');
    const transport = endpoint.dialer();
    class Leaver extends Recorder {
      override linkDown(...down: Parameters<Recorder['linkDown']>): void {
        super.linkDown(...down);
        void transport.close();
      }
    }
    const dialer = start(transport, 'ada', new Leaver());
    await dialer.until('a link', () => dialer.links.length === 1, 5000);
    endpoint.sockets[0]?.terminate();
    await dialer.until('its end', () => dialer.links.length === 0, 5000);
    await transport.close();
    expect(dialer.of('fault')).toEqual([]);
  });
});
