import type { Lifecycle } from '../../src/base/link.ts';
import type { Platform } from '../../src/platform/platform.ts';

interface Timer {
  readonly at: number;
  readonly callback: () => void;
}

/** A platform with a manually advanced clock. */
export class VirtualPlatform implements Platform {
  readonly #timers = new Set<Timer>();
  #now = 0;
  #state = 1;
  #lifecycle: (kind: Lifecycle) => void = () => undefined;

  get timerCount(): number {
    return this.#timers.size;
  }

  now(): number {
    return this.#now;
  }

  wallNow(): number {
    return 1_700_000_000_000 + this.#now;
  }

  random(): number {
    this.#state = (Math.imul(this.#state, 1_664_525) + 1_013_904_223) >>> 0;
    return this.#state / 2 ** 32;
  }

  timer(callback: () => void, delayMs: number): () => void {
    const timer = { at: this.#now + delayMs, callback };
    this.#timers.add(timer);
    return () => this.#timers.delete(timer);
  }

  alarm(callback: () => void, delayMs: number): () => void {
    return this.timer(callback, delayMs);
  }

  nextTask(callback: () => void): void {
    this.timer(callback, 0);
  }

  watchLifecycle(listener: (kind: Lifecycle) => void, signal: AbortSignal): void {
    this.#lifecycle = (kind) => {
      if (!signal.aborted) listener(kind);
    };
  }

  /** Emits a page lifecycle event. */
  report(kind: Lifecycle): void {
    this.#lifecycle(kind);
  }

  /** Advances time, firing due timers and draining microtasks after each. */
  async pass(ms: number): Promise<void> {
    const end = this.#now + ms;
    await settle();
    for (let next = this.#due(end); next; next = this.#due(end)) {
      this.#timers.delete(next);
      this.#now = Math.max(this.#now, next.at);
      next.callback();
      await settle();
    }
    this.#now = end;
  }

  /** Advances time without firing timers, leaving them overdue. */
  stall(ms: number): void {
    this.#now += ms;
  }

  #due(end: number): Timer | undefined {
    return [...this.#timers].filter(({ at }) => at <= end).sort((a, b) => a.at - b.at)[0];
  }
}

/** Drains the microtask queue. */
export async function settle(): Promise<void> {
  await new Promise((resolve) => setImmediate(resolve));
}
