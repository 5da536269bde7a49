import { DoyenError } from '../base/error.ts';

/** A FIFO mutex. Uncontended work starts synchronously. */
export class Mutex {
  readonly #waiting: (() => void)[] = [];
  #isHeld = false;

  /** @throws DoyenError `busy`, without starting the work, if the queue is full. */
  async run<Result>(work: () => Result | PromiseLike<Result>): Promise<Result> {
    if (this.#isHeld) await this.#turn();
    this.#isHeld = true;
    try {
      return await work();
    } finally {
      const next = this.#waiting.shift();
      if (next) next();
      else this.#isHeld = false;
    }
  }

  #turn(): Promise<void> {
    if (this.#waiting.length >= MAX_EFFECTS_WAITING) {
      const message = `${MAX_EFFECTS_WAITING} effects are already queued for this resource; nothing changed`;
      throw new DoyenError('busy', message);
    }
    // The lock passes directly to the next waiter, so later work cannot jump the queue.
    return new Promise((resolve) => this.#waiting.push(resolve));
  }
}

// Bounds memory, since each queued effect may hold a request body.
const MAX_EFFECTS_WAITING = 1024;
