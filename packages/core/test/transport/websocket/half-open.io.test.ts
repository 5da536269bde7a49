import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { SERVER_ID } from '../../../src/base/member.ts';
import { Recorder } from '../../../src/testing/contracts/recorder.ts';
import { websocket } from '../../../src/transport/websocket/index.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Links two transports over a simulated network, in virtual time. */
async function connect(listenerId = 'listener') {
  const network = { bytesPerMs: Infinity, stalledUntil: 0 };
  const sockets: FakeSocket[] = [];
  class FakeSocket extends EventTarget {
    binaryType = '';
    readyState = 1;
    isMuted = false;
    other: FakeSocket = this;
    readonly texts: string[] = [];
    #busyUntil = 0;

    send(message: string | Uint8Array): void {
      if (typeof message === 'string') this.texts.push(message);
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
  const listener = { transport: websocket({ secret: 'none' }), events: new Recorder() };
  const dialer = {
    transport: websocket({ url: 'ws://edge.example', secret: 'none', WebSocket: DialingSocket }),
    events: new Recorder(),
  };
  for (const [id, { transport, events }] of Object.entries({ [listenerId]: listener, dialer })) {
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

describe("a socket to a room's server", () => {
  async function rested() {
    const lab = await connect(SERVER_ID);
    await vi.advanceTimersByTimeAsync(2100);
    const [socket] = lab.sockets as [(typeof lab.sockets)[number]];
    expect(socket.other.texts.at(-1)).toBe('rest 1');
    const send = (from: 'dialer' | 'listener', bytes: number) =>
      lab[from].transport.send(lab[from].events.links[0] ?? '', new Uint8Array(bytes), 'data');
    return { ...lab, socket, send };
  }

  it('W22, D50b: rests with three keepalives a minute, and one timer at each end', async () => {
    const { socket, listener } = await rested();
    for (const end of [socket, socket.other]) end.texts.length = 0;
    await vi.advanceTimersByTimeAsync(610_000);
    expect(socket.texts).toEqual(Array(30).fill('ping'));
    expect(socket.other.texts).toEqual(Array(30).fill('next 0'));
    expect([vi.getTimerCount(), listener.events.of('hint')]).toEqual([2, []]);
  });

  it.each([
    ['dialer', 'listener'],
    ['listener', 'dialer'],
  ] as const)(
    'W22: survives a slow message from the %s, and then rests again',
    async (from, to) => {
      const lab = await rested();
      lab.network.bytesPerMs = 3;
      lab.send(from, 300_000);
      await vi.advanceTimersByTimeAsync(110_000);
      expect(lab[to].events.of('message')).toHaveLength(1);
      expect(lab.sockets).toHaveLength(1);
      expect(lab.socket.other.texts.at(-1)).toMatch(/^rest/);
    },
  );

  it('W22: does not take the answer to an older request for the end of an upload', async () => {
    const { network, send, sockets, listener } = await rested();
    network.bytesPerMs = 3;
    for (const bytes of [30_000, 300_000]) {
      send('dialer', bytes);
      await vi.advanceTimersByTimeAsync(4000);
    }
    await vi.advanceTimersByTimeAsync(110_000);
    expect([listener.events.of('message').length, sockets.length]).toEqual([2, 1]);
  });

  it.each([
    ['a frame', 3000],
    ['a keepalive', 23_000],
  ])('W22a: is replaced without a probe if %s gets no answer', async (cause, ms) => {
    const { socket, sockets, send, dialer } = await rested();
    socket.isMuted = true;
    if (cause === 'a frame') send('dialer', 10);
    await vi.advanceTimersByTimeAsync(ms);
    expect([dialer.events.of('linkUp').length, sockets.length]).toEqual([2, 2]);
  });

  it('W22b: reports a silent visitor once, and is closed after two minutes', async () => {
    const { socket, dialer, listener } = await rested();
    socket.isMuted = true;
    void dialer.transport.close();
    for (const ms of [25_000, 90_000]) {
      await vi.advanceTimersByTimeAsync(ms);
      expect([listener.events.of('hint').length, listener.events.links.length]).toEqual([1, 1]);
    }
    await vi.advanceTimersByTimeAsync(5000);
    expect([listener.events.links, vi.getTimerCount()]).toEqual([[], 0]);
  });

  it('W8c: survives a stall of a minute once it is in use again', async () => {
    const { network, send, dialer } = await rested();
    send('dialer', 10);
    await vi.advanceTimersByTimeAsync(100);
    network.stalledUntil = Date.now() + 60_000;
    await vi.advanceTimersByTimeAsync(90_000);
    expect(dialer.events.of('linkDown')).toEqual([]);
  });
});
