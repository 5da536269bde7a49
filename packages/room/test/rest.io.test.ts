// Runs the real page and the real server in virtual time, over sockets with round trips of 300 ms.

import { memoryStore } from '@doyen/core/store';
import type { ServerSocket } from '@doyen/core/websocket';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { joinRoom } from '../src/join-room.ts';
import { RoomSupervisor } from '../src/server/room-supervisor.ts';
import type { AnyOptions } from '../src/server/types.ts';
import { roomAt } from '../src/transport/room-protocol.ts';

const ONE_WAY_MS = 150;
const AUTHORIZE_MS = 500;
const counter = {
  initial: { count: 0 },
  actions: { increment: (state: { count: number }) => ++state.count },
};

beforeEach(() => {
  vi.useFakeTimers();
  // Fake timers do not control a MessageChannel, so its messages would arrive in real time.
  vi.stubGlobal('MessageChannel', undefined);
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

async function idlePage(options = {}) {
  const nothing = async () => undefined;
  const ownership = {
    store: memoryStore(),
    verify: nothing,
    erase: nothing,
    isDeleted: async () => false,
    release: nothing,
  };
  const authorize = () => new Promise((resolve) => setTimeout(resolve, AUTHORIZE_MS, true));
  const supervisor = new RoomSupervisor(
    { ...counter, authorize } as unknown as AnyOptions,
    async () => ownership,
  );
  const network = {
    stalledUntil: 0,
    oneWayMs: ONE_WAY_MS,
    sentCount: 0,
    sockets: [] as SlowSocket[],
  };
  const connection = new EventTarget();
  vi.stubGlobal('navigator', { connection });

  class SlowSocket extends EventTarget {
    readyState = 1;
    bufferedAmount = 0;
    isDead = false;
    readonly #far: ServerSocket = {
      send: (message) => this.#emit('message', { data: copyOf(message) }),
      close: (code) => this.#emit('close', { code }),
    };

    constructor(url: string) {
      super();
      network.sockets.push(this);
      const arrival = { headers: new Headers(), host: 'app.example', address: '192.0.2.1' };
      // TCP and TLS take a round trip each, before the upgrade is sent.
      this.#travel(5, () => {
        supervisor.accept(this.#far, roomAt(url) as string, arrival);
        this.#emit('open', {});
      });
    }

    send(message: unknown): void {
      network.sentCount += 1;
      const data = copyOf(message);
      this.#travel(1, () => supervisor.onMessage(this.#far, data));
    }

    close(code: number): void {
      this.readyState = 3;
      this.#travel(1, () => supervisor.onClose(this.#far, code));
    }

    #emit(type: string, fields: object): void {
      this.#travel(1, () => this.dispatchEvent(Object.assign(new Event(type), fields)));
    }

    #travel(trips: number, arrive: () => void): void {
      const stalledMs = Math.max(0, network.stalledUntil - Date.now());
      if (!this.isDead) setTimeout(arrive, stalledMs + trips * network.oneWayMs);
    }
  }

  const server = 'wss://app.example/rooms';
  const joining = joinRoom({
    ...counter,
    ...options,
    cluster: 'a',
    server,
    persist: false,
    WebSocket: SlowSocket,
  });
  await vi.advanceTimersByTimeAsync(30_000);
  const room = await joining;
  room.node.addEventListener('fault', () => undefined);
  const statuses = new Set<string>();
  room.subscribe(() => statuses.add(room.status));

  /** Fires `change` on `navigator.connection` once a second. */
  async function reportChanges(count: number): Promise<void> {
    for (let index = 0; index < count; index++) {
      connection.dispatchEvent(new Event('change'));
      await vi.advanceTimersByTimeAsync(1000);
    }
  }

  return { room, network, statuses, reportChanges };
}

const copyOf = (message: unknown) =>
  typeof message === 'string' ? message : (message as Uint8Array).slice().buffer;

it.each(['has died', 'stalls for 3 s'])(
  'M26d: a call over a rested socket that %s is confirmed within 7 s',
  async (fault) => {
    const { room, network, statuses } = await idlePage();
    if (fault === 'has died') for (const socket of network.sockets) socket.isDead = true;
    else network.stalledUntil = Date.now() + 3000;
    const onResult = vi.fn();
    void room.actions.increment().then(onResult);
    await vi.advanceTimersByTimeAsync(7000);
    expect(onResult).toHaveBeenCalledWith(1);
    expect(statuses).not.toContain('provisional');
  },
);

it.each([
  [3, 'only a server', {}],
  // Node has no WebRTC, so this page has no link but the one to its server.
  [120, 'signaling too', { signaling: 'wss://signal.example/v1', secret: 'none' }],
])('M26b: an idle page sends %i messages a minute if it has %s', async (count, _, options) => {
  const { network } = await idlePage(options);
  network.sentCount = 0;
  await vi.advanceTimersByTimeAsync(600_000);
  expect(Math.round(network.sentCount / 10)).toBe(count);
});

it('W22c: a resting page replaces a dead socket when its network changes', async () => {
  const { network, statuses, reportChanges } = await idlePage();
  network.oneWayMs = 20;
  for (const socket of network.sockets) socket.isDead = true;

  await reportChanges(3);

  expect(network.sockets[0]?.readyState).toBe(3);
  await vi.advanceTimersByTimeAsync(10_000);
  expect(network.sockets.map(({ readyState }) => readyState)).toEqual([3, 3, 1]);
  expect(statuses).not.toContain('provisional');
});

it.each([
  ['round trips of 5 s', () => ({ oneWayMs: 2500 })],
  ['a stall of 4 s', () => ({ stalledUntil: Date.now() + 4000 })],
])('W22c: a change to a network with %s keeps the socket', async (_, conditions) => {
  const { network, reportChanges } = await idlePage();
  await reportChanges(1);
  Object.assign(network, conditions());

  await reportChanges(30);

  expect(network.sockets[0]?.readyState).toBe(1);
});

it('W22c: a change of bandwidth costs one keepalive, and does not wake the room', async () => {
  const { network, reportChanges } = await idlePage();
  network.sentCount = 0;

  await reportChanges(30);
  await vi.advanceTimersByTimeAsync(15_000);

  expect([network.sentCount, network.sockets.length]).toEqual([30, 1]);
});

it('W22c: changes add no attempts to connect while the network is down', async () => {
  const { network, reportChanges } = await idlePage();
  await reportChanges(1);
  network.stalledUntil = Date.now() + 60_000;
  network.sentCount = 0;

  await reportChanges(10);

  expect([network.sentCount, network.sockets.length]).toEqual([1, 2]);
});
