/** A node's source of time and scheduling. The simulator substitutes virtual time. */
export interface Clock {
  /** Monotonic time in milliseconds. */
  now(): number;
  /** Calls `callback` once after at least `delayMs`. Returns a function that cancels the timer. */
  timer(callback: () => void, delayMs: number): () => void;
  /** Like `timer()`, but on time even in a hidden page, at the cost of a message to a worker. */
  alarm(callback: () => void, delayMs: number): () => void;
  /** Calls `callback` in a later task, without the delay or throttling of a timer. */
  nextTask(callback: () => void): void;
}

/** Longer delays overflow and fire immediately. */
export const MAX_TIMER_MS = 2 ** 31 - 1;
