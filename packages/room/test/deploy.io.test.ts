// Hands a room from one real server to the next in virtual time, with round trips of 40 ms.

import { memoryStore } from '@doyen/core/store';
import type { ServerSocket } from '@doyen/core/websocket';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { joinRoom } from '../src/join-room.ts';
import { wrapStore } from '../src/server/ownership.ts';
import { RoomSupervisor } from '../src/server/room-supervisor.ts';
import type { AnyOptions } from '../src/server/types.ts';
import { roomAt } from '../src/transport/room-protocol.ts';

const ONE_WAY_MS = 20;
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

async function openRoom() {
  const delays = { storageMs: 1, onChangeMs: 1 };
  const reported: number[] = [];
  const store = wrapStore(memoryStore(), (operation) => sleep(delays.storageMs).then(operation));
  const nothing = async () => undefined;
  const ownership = {
    verify: nothing,
    erase: nothing,
    isDeleted: async () => false,
    release: nothing,
  };
  const onChange = ({ value }: { value: { count: number } }) =>
    sleep(delays.onChangeMs).then(() => reported.push(value.count));
  const options = { ...counter, authorize: () => true, onChange } as unknown as AnyOptions;
  let supervisor: RoomSupervisor | undefined;
  let owner: RoomSupervisor | undefined;
  let disconnect: (() => void) | undefined;

  class PageSocket extends EventTarget {
    readyState = 1;
    bufferedAmount = 0;
    readonly #supervisor = supervisor;
    readonly #far: ServerSocket = {
      send: (message) => this.#emit('message', { data: copyOf(message) }),
      close: (code) => this.#emit('close', { code }),
    };

    constructor(url: string) {
      super();
      const arrival = { headers: new Headers(), host: 'app.example', address: '192.0.2.1' };
      supervisor?.accept(this.#far, roomAt(url) as string, arrival);
      disconnect = () => this.#supervisor?.onClose(this.#far);
      this.#emit(supervisor ? 'open' : 'error', {});
    }

    send(message: unknown): void {
      const data = copyOf(message);
      setTimeout(() => this.#supervisor?.onMessage(this.#far, data), ONE_WAY_MS);
    }

    close(): void {
      this.readyState = 3;
    }

    #emit(type: string, fields: object): void {
      setTimeout(() => this.dispatchEvent(Object.assign(new Event(type), fields)), ONE_WAY_MS);
    }
  }

  /** Starts the room's next owner. The storage of every earlier one hangs from now on. */
  function start(): RoomSupervisor {
    const fenced = wrapStore(store, (operation) =>
      owner === started ? operation() : new Promise(() => undefined),
    );
    const started: RoomSupervisor = new RoomSupervisor(options, async () => ({
      ...ownership,
      store: fenced,
    }));
    owner = started;
    routeTo(started);
    return started;
  }

  function routeTo(next: RoomSupervisor): void {
    supervisor = next;
    disconnect?.();
  }

  async function close(): Promise<void> {
    const closing = supervisor?.close();
    supervisor = undefined;
    await closing;
  }

  const first = start();
  const page = { cluster: 'a', server: 'wss://app.example/rooms', WebSocket: PageSocket };
  const joining = joinRoom({ ...counter, ...page, persist: false });
  await vi.advanceTimersByTimeAsync(5000);
  const room = await joining;
  room.node.addEventListener('fault', () => undefined);
  return { room, delays, reported, first, start, routeTo, close };
}

/** Advances the virtual time until `work` is done, and returns how long that took. */
async function durationOf(work: Promise<unknown>): Promise<number> {
  const startedAt = Date.now();
  while ((await Promise.race([work, 'pending'])) === 'pending') {
    await vi.advanceTimersByTimeAsync(5);
  }
  return Date.now() - startedAt;
}

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
const copyOf = (message: unknown) =>
  typeof message === 'string' ? message : (message as Uint8Array).slice().buffer;

it('M27: a call waits less than a second for the next server', async () => {
  const { room, start, close } = await openRoom();
  await durationOf(room.actions.increment());

  void close().then(start);

  expect(await durationOf(room.actions.increment())).toBeLessThan(1000);
  expect([room.value.count, room.status]).toEqual([2, 'connected']);
});

it('M27a: a call that a stale owner has held for 4 s runs once on the real server', async () => {
  const { room, reported, first, start, routeTo } = await openRoom();
  const real = start();
  await durationOf(room.actions.increment());
  routeTo(first);
  const call = room.actions.increment();
  await vi.advanceTimersByTimeAsync(4000);

  routeTo(real);

  expect(await durationOf(call)).toBeLessThan(1000);
  expect([room.value.count, room.status, reported]).toEqual([2, 'connected', [1, 2]]);
});

it('D32a: close() reports the last change without waiting out the interval', async () => {
  const { room, reported, close } = await openRoom();
  await durationOf(room.actions.increment());
  await durationOf(room.actions.increment());

  expect(await durationOf(close())).toBeLessThan(50);
  expect(reported).toEqual([1, 2]);
});

it.each([0, 1, 100])('D32a: onChange sees a call that arrived %i ms before close()', async (ms) => {
  const { room, delays, reported, close } = await openRoom();
  delays.storageMs = 300;
  void room.actions.increment();
  await vi.advanceTimersByTimeAsync(ONE_WAY_MS + ms);

  expect(await durationOf(close())).toBeLessThan(350);
  expect(reported).toEqual([1]);
});

it('D32a: close() waits for a slow onChange, and for the one after it', async () => {
  const { room, delays, reported, close } = await openRoom();
  delays.onChangeMs = 1400;
  await durationOf(room.actions.increment());
  await durationOf(room.actions.increment());

  await durationOf(close());

  expect(reported).toEqual([1, 2]);
});

it('D32a: close() gives up on a write after a second', async () => {
  const { room, delays, reported, close } = await openRoom();
  delays.storageMs = 60_000;
  void room.actions.increment();
  await vi.advanceTimersByTimeAsync(100);

  expect(await durationOf(close())).toBeCloseTo(1000, -2);
  expect(reported).toEqual([]);
});
