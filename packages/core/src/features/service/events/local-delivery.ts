import type { Context } from '../context.ts';

/**
 * Keeps a leader's own listeners waiting until its events have left for the other members.
 *
 * A listener can be slow, or block the page. If it ran before the event had left, every other tab
 * would wait for it, or never get the event from this leader (H14b).
 */
export class LocalDelivery {
  readonly #context: Context;
  /** `null` unless something is waiting to leave. */
  #waiting: (() => void)[] | null = null;

  constructor(context: Context) {
    this.#context = context;
  }

  /** @param isCorked - Whether the event waits for the next task, and not only for a microtask. */
  hold(isCorked: boolean): void {
    if (this.#waiting) return;
    this.#waiting = [];
    if (isCorked) this.#context.engine.platform.nextTask(() => this.#release());
    else this.hurry();
  }

  /** Ends the wait within the current task. */
  hurry(): void {
    if (this.#waiting) queueMicrotask(() => this.#release());
  }

  /** Calls `notify` after everything that is already waiting. */
  push(notify: () => void): void {
    if (this.#waiting) this.#waiting.push(notify);
    else notify();
  }

  #release(): void {
    const waiting = this.#waiting;
    if (!waiting) return;
    for (const session of this.#context.sessions.peers) session.flush();
    // The queue stays in place meanwhile, so that what a listener causes cannot overtake the rest.
    for (const notify of waiting.splice(0)) notify();
    if (waiting.length > 0) this.hurry();
    else this.#waiting = null;
  }
}
