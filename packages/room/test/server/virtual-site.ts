// Runs real pages and a real server under fake timers, over sockets in memory.
import { memoryStore } from '@doyen/core/store';
import type { ServerSocket } from '@doyen/core/websocket';
import { onTestFinished, vi } from 'vitest';
import { Dice } from '../../../../test-support/fuzz/dice.ts';
import { joinRoom } from '../../src/join-room.ts';
import { RoomSupervisor } from '../../src/server/room-supervisor.ts';
import type { AnyOptions } from '../../src/server/types.ts';
import { roomAt } from '../../src/transport/room-protocol.ts';

const DEFINITION = {
  initial: [] as number[],
  actions: { add: (list, item) => void list.push(item) },
};

/**
 * A token is the time at which its permission expires, or `throw` to make the server's check throw.
 * The seed decides all jitter and ids.
 */
export function startVirtualSite(seed: number, oneWayMs: number) {
  useVirtualTime(seed);

  const nothing = async () => undefined;
  const ownership = {
    store: memoryStore(),
    verify: nothing,
    erase: nothing,
    isDeleted: async () => false,
    release: nothing,
  };
  function authorize({ token }: { token: string }) {
    if (token === 'throw') throw new Error('The login service is down');
    return { expiresAt: Number(token) };
  }
  const options = { ...DEFINITION, authorize, onError: () => undefined } as unknown as AnyOptions;
  const startServer = () => new RoomSupervisor(options, async () => ownership);
  let server: RoomSupervisor | undefined = startServer();
  const sockets = new Set<ServerSocket>();
  const travel = (arrive: () => void) => void setTimeout(arrive, oneWayMs);

  class PageSocket extends EventTarget {
    readyState = 0;
    bufferedAmount = 0;
    #server: RoomSupervisor | undefined;
    readonly #far: ServerSocket = {
      send: (message) => this.#emit('message', 1, { data: copyOf(message) }),
      close: (code, reason) => this.#emit('close', 3, { code, reason }),
    };

    constructor(url: string) {
      super();
      const upgrade = { headers: new Headers(), host: 'app.example', address: '192.0.2.1' };
      travel(() => {
        this.#server = server;
        if (!server) {
          this.#far.close(1006, '');
          return;
        }

        sockets.add(this.#far);
        this.#emit('open', 1, {});
        server.accept(this.#far, roomAt(url) as string, upgrade);
      });
    }

    send(message: unknown): void {
      const data = copyOf(message);
      travel(() => this.#server?.onMessage(this.#far, data));
    }

    close(code?: number): void {
      this.readyState = 3;
      travel(() => this.#server?.onClose(this.#far, code));
    }

    #emit(type: string, readyState: number, fields: object): void {
      travel(() => {
        if (this.readyState === 3) return;
        this.readyState = readyState;
        this.dispatchEvent(Object.assign(new Event(type), fields));
      });
    }
  }

  return {
    WebSocket: PageSocket as unknown as typeof WebSocket,

    /** Drops every socket, and refuses new ones. */
    kill(): void {
      server = undefined;
      for (const socket of sockets) socket.close(1006, '');
    },

    async deploy(): Promise<void> {
      const closing = server?.close();
      server = undefined;
      await Promise.all([closing, vi.advanceTimersByTimeAsync(2000)]);
      server = startServer();
    },

    async visit(id: string, token: () => Promise<string>, more = {}) {
      const address = { cluster: 'a', server: 'wss://app.example/rooms', WebSocket: PageSocket };
      const joining = joinRoom({ ...DEFINITION, ...address, id, token, persist: false, ...more });
      await vi.advanceTimersByTimeAsync(100 + 20 * oneWayMs);
      const room = await joining;
      room.node.addEventListener('fault', () => undefined);
      return room;
    },
  };
}

function useVirtualTime(seed: number): void {
  vi.useFakeTimers({ now: 1_800_000_000_000 });
  // Fake timers do not control a MessageChannel, so its messages would arrive in real time.
  vi.stubGlobal('MessageChannel', undefined);

  const dice = new Dice(seed);
  vi.spyOn(Math, 'random').mockImplementation(() => dice.below(2 ** 30) / 2 ** 30);
  vi.spyOn(crypto, 'getRandomValues').mockImplementation((array) => {
    const bytes = new Uint8Array(array.buffer, array.byteOffset, array.byteLength);
    bytes.set(bytes.map(() => dice.below(256)));
    return array;
  });

  onTestFinished(() => {
    vi.useRealTimers();
    vi.restoreAllMocks();
  });
}

function copyOf(message: unknown): string | ArrayBuffer {
  return typeof message === 'string' ? message : new Uint8Array(message as Uint8Array).buffer;
}
