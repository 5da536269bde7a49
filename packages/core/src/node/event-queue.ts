import type { Clock } from '../base/clock.ts';

/**
 * Delivers an engine's events in order. An event caused by the listener waits until the listener
 * returns.
 */
export class EventQueue<E extends object> {
  readonly #clock: Clock;
  readonly #listener: (event: E) => void;
  readonly #events: E[] = [];
  #isHeld = false;

  constructor(clock: Clock, listener: (event: E) => void) {
    this.#clock = clock;
    this.#listener = listener;
  }

  /** Adds an event for the next `flush()`. */
  push(event: E): void {
    this.#events.push(event);
  }

  flush(): void {
    if (this.#isHeld || this.#events.length === 0) return;
    this.hold(() => {
      for (let event = this.#events.shift(); event; event = this.#events.shift()) {
        this.#deliver(event);
      }
    });
  }

  /** Runs `action`, during which `flush()` does nothing. */
  hold(action: () => void): void {
    const wasHeld = this.#isHeld;
    this.#isHeld = true;
    try {
      action();
    } finally {
      this.#isHeld = wasHeld;
    }
  }

  #deliver(event: E): void {
    try {
      this.#listener(event);
    } catch (error) {
      // Like `EventTarget`, report the error as uncaught and keep delivering.
      this.#clock.timer(() => {
        throw error;
      }, 0);
    }
  }
}
