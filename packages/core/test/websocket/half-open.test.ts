import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Recorder } from '../../src/testing/contracts/recorder.ts';
import { websocket } from '../../src/transport/websocket/index.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Links two transports over a simulated network, in virtual time. */
async function connect() {
  const network = { bytesPerMs: Infinity, stalledUntil: 0 };
  const sockets: FakeSocket[] = [];
  class FakeSocket extends EventTarget {
    binaryType = '';
    readyState = 1;
    isMuted = false;
    other: FakeSocket = this;
    #busyUntil = 0;

    send(message: string | Uint8Array): void {
      if (this.isMuted) return;
      const data = typeof message === 'string' ? message : message.slice().buffer;
      const startsAt = Math.max(this.#busyUntil, network.stalledUntil, Date.now());
      this.#busyUntil = startsAt + Math.ceil(message.length / network.bytesPerMs);
      const deliver = () => this.other.dispatchEvent(new MessageEvent('message', { data }));
      setTimeout(deliver, this.#busyUntil - Date.now() + 20);
    }

    close(): void {
      this.readyState = 3;
    }
  }
  class DialingSocket extends FakeSocket {
    constructor() {
      super();
      this.other = Object.assign(new FakeSocket(), { other: this });
      sockets.push(this);
      listener.transport.accept(this.other);
    }
  }
  const listener = { transport: websocket(), events: new Recorder() };
  const dialer = {
    transport: websocket({ url: 'ws://edge.example', WebSocket: DialingSocket }),
    events: new Recorder(),
  };
  for (const [id, { transport, events }] of Object.entries({ listener, dialer })) {
    transport.start(events, {
      cluster: 'orders',
      id,
      instance: id,
      signal: new AbortController().signal,
    });
  }
  await vi.advanceTimersByTimeAsync(1000);
  return { network, sockets, listener, dialer };
}

it('W8: a silent link is replaced within 5 s, every time', async () => {
  const { sockets, dialer } = await connect();
  for (let outages = 1; outages <= 8; outages += 1) {
    for (const socket of sockets.flatMap((end) => [end, end.other])) socket.isMuted = true;
    await vi.advanceTimersByTimeAsync(5000);
    expect(dialer.events.of('linkUp')).toHaveLength(outages + 1);
    expect(dialer.events.links).toHaveLength(1);
  }
  expect(dialer.events.of('fault').at(-1)).toMatchObject({ code: 'websocket-unreachable' });
});

it.each([
  ['dialer', 'listener'],
  ['listener', 'dialer'],
] as const)('W8: a large message from the %s survives a link of 24 kbit/s', async (from, to) => {
  const lab = await connect();
  lab.network.bytesPerMs = 3;
  lab[from].transport.send(lab[from].events.links[0] ?? '', new Uint8Array(300_000), 'data');
  await vi.advanceTimersByTimeAsync(110_000);
  expect(lab[to].events.of('message')).toHaveLength(1);
  expect(lab.sockets).toHaveLength(1);
});

it('W8: a link survives a listener that stalls for a minute, and no probe stays open', async () => {
  const { network, sockets, dialer, listener } = await connect();
  network.stalledUntil = Date.now() + 60_000;
  await vi.advanceTimersByTimeAsync(90_000);
  expect(dialer.events.of('linkDown')).toEqual([]);
  expect(listener.events.of('linkUp')).toHaveLength(1);
  expect(sockets.filter(({ readyState }) => readyState === 1)).toHaveLength(1);
});
