import type { Simulation } from '@doyen/core/testing';

interface Message {
  bytes: number;
  readonly arrive: () => void;
}

/** One direction of a slow link. Its sockets share it equally, and each keeps its order. */
export class Link {
  bytesPerSecond = Infinity;
  /** How much has been sent, including what has yet to arrive. */
  sentBytes = 0;
  readonly #sim: Simulation;
  readonly #queues = new Map<object, Message[]>();
  #isRunning = false;

  constructor(sim: Simulation) {
    this.#sim = sim;
  }

  send(socket: object, bytes: number, arrive: () => void): void {
    this.sentBytes += bytes;
    if (this.bytesPerSecond === Infinity && !this.#queues.has(socket)) {
      arrive();
      return;
    }

    this.#queues.getOrInsert(socket, []).push({ bytes, arrive });
    if (!this.#isRunning) void this.#run();
  }

  /** Loses what a socket has queued. */
  cut(socket: object): void {
    this.#queues.delete(socket);
  }

  isBusy(socket: object): boolean {
    return this.#queues.has(socket);
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    while (this.#queues.size > 0) {
      await this.#sim.sleep(TICK_MS);
      const share = (this.bytesPerSecond * TICK_MS) / 1000 / this.#queues.size;
      for (const [socket, queue] of [...this.#queues]) {
        let budget = share;
        while (queue.length > 0 && queue[0].bytes <= budget) {
          const message = queue.shift() as Message;
          budget -= message.bytes;
          message.arrive();
        }
        if (queue.length > 0) queue[0].bytes -= budget;
        else this.#queues.delete(socket);
      }
    }
    this.#isRunning = false;
  }
}

const TICK_MS = 50;
