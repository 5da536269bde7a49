import type { Journal } from '../../base/journal.ts';
import type { Lifecycle } from '../../base/link.ts';
import type { Platform } from '../../platform/platform.ts';
import { sleepAwareClock } from '../../platform/system-platform.ts';
import { checkNumber } from './check-range.ts';
import type { Scheduler, Task } from './scheduler.ts';
import type { SimClock, SimClockFault } from './sim-clock.ts';

export interface SimPlatformParts {
  readonly scheduler: Scheduler;
  readonly clock: SimClock;
  readonly random: () => number;
  readonly startAt: number;
  /** Called just before code runs in the process. */
  readonly ran: () => void;
}

interface ThrottleOptions {
  readonly phaseMs?: number;
  readonly hasTimerWorker?: boolean;
}

/**
 * The computer or page that runs one node instance, with its clocks and timers. Events are queued
 * while it is paused.
 */
export class SimPlatform implements Platform {
  device = '';
  deviceJournal: ((key: string) => Journal) | undefined;
  readonly clock: SimClock;
  readonly random: () => number;
  readonly startAt: number;
  readonly #scheduler: Scheduler;
  readonly #timers = new Set<Timer>();
  readonly #listeners = new Set<(kind: Lifecycle) => void>();
  readonly #ran: () => void;
  #now: (() => number) | null = null;
  #condition: 'running' | 'paused' | 'stopped' = 'running';
  #held: (() => void)[] = [];
  /** The number of tasks from the last pause that have yet to run. */
  #releasingCount = 0;
  #throttleMs = 0;
  #phaseMs = 0;
  #hasTimerWorker = false;

  constructor(parts: SimPlatformParts) {
    this.#ran = parts.ran;
    this.#scheduler = parts.scheduler;
    this.clock = parts.clock;
    this.random = parts.random;
    this.startAt = parts.startAt;
  }

  get condition(): 'running' | 'paused' | 'stopped' {
    return this.#condition;
  }

  /** Like the production clock, treats a forward jump of the wall clock as system sleep. */
  now(): number {
    this.#now ??= sleepAwareClock(
      () => this.clock.now(),
      () => this.clock.wallNow(),
      () => this.#scheduler.schedule(this.#scheduler.now, () => this.#slept()),
    );
    return this.#now();
  }

  wallNow(): number {
    return this.clock.wallNow();
  }

  timer(callback: () => void, delayMs: number): () => void {
    return this.#start(callback, delayMs, 'timer');
  }

  alarm(callback: () => void, delayMs: number): () => void {
    return this.#start(callback, delayMs, 'alarm');
  }

  #start(callback: () => void, delayMs: number, kind: Timer['kind']): () => void {
    if (this.#condition === 'stopped') return () => undefined;
    // Platform timers count whole milliseconds and never fire in the same task.
    const due = this.clock.now() + Math.max(1, Math.ceil(delayMs));
    const timer: Timer = { due, callback, kind, task: null };
    this.#timers.add(timer);
    this.#set(timer);
    return () => this.#clear(timer);
  }

  nextTask(callback: () => void): void {
    this.#scheduler.schedule(this.#scheduler.now, () => this.arrive(callback));
  }

  watchLifecycle(listener: (kind: Lifecycle) => void, signal: AbortSignal): void {
    if (signal.aborted) return;
    this.#listeners.add(listener);
    signal.addEventListener('abort', () => this.#listeners.delete(listener), { once: true });
  }

  lifecycle(kind: Lifecycle): void {
    for (const listener of [...this.#listeners]) listener(kind);
  }

  /**
   * Runs an external event. It is queued if the process is paused, and dropped if it has stopped.
   */
  arrive(callback: () => void): void {
    if (this.#condition === 'running') {
      this.#ran();
      callback();
    } else if (this.#condition === 'paused' && this.#held.length < MAX_HELD_COUNT) {
      this.#held.push(callback);
    }
  }

  get heldCount(): number {
    return this.#held.length;
  }

  /** Whether the process is running and has drained the backlog from its last pause. */
  get isCaughtUp(): boolean {
    return this.#condition === 'running' && this.#releasingCount === 0;
  }

  pause(): void {
    if (this.#condition === 'running') this.#condition = 'paused';
  }

  /** Runs `first`, then each queued event in its own task, then any overdue timers. */
  resume(first: () => void): void {
    if (this.#condition !== 'paused') return;

    this.#condition = 'running';
    first();

    const held = this.#held;
    this.#held = [];
    const { now } = this.#scheduler;
    this.#releasingCount += held.length;
    for (const callback of held) {
      this.#scheduler.schedule(now, () => {
        this.#releasingCount -= 1;
        this.arrive(callback);
      });
    }

    this.#resetTimers();
  }

  /** Stops the process permanently. */
  stop(): void {
    this.#condition = 'stopped';
    this.#held = [];
    this.#listeners.clear();
    for (const timer of [...this.#timers]) this.#clear(timer);
  }

  /** Aligns timers to multiples of `intervalMs`. Pass 0 to stop throttling. */
  throttle(
    intervalMs: number,
    { phaseMs = 0, hasTimerWorker = false }: ThrottleOptions = {},
  ): void {
    this.#throttleMs = intervalMs;
    this.#phaseMs = phaseMs;
    this.#hasTimerWorker = hasTimerWorker;
    this.#resetTimers();
  }

  /** @throws TypeError or RangeError if `jumpMs` or `rate` is invalid. */
  setClock({ jumpMs = 0, rate }: SimClockFault): void {
    checkNumber('jumpMs', jumpMs, -Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER);
    if (rate !== undefined) checkNumber('rate', rate, 1e-3, 1e3);
    this.clock.jump(jumpMs);
    if (rate === undefined) return;
    this.clock.rate = rate;
    this.#resetTimers();
  }

  #slept(): void {
    this.arrive(() => this.lifecycle('resume'));
  }

  #set(timer: Timer): void {
    if (timer.task !== null) timer.task.cancelled = true;
    const at = Math.max(this.clock.virtualAt(timer.due), this.#scheduler.now);
    const isOnTime = timer.kind === 'alarm' && this.#hasTimerWorker;
    const firesAt = isOnTime ? at : this.#onGrid(at);
    timer.task = this.#scheduler.schedule(firesAt, () => this.#fire(timer));
  }

  #onGrid(at: number): number {
    if (this.#throttleMs === 0) return at;
    const slots = Math.ceil((at - this.#phaseMs) / this.#throttleMs);
    return slots * this.#throttleMs + this.#phaseMs;
  }

  #fire(timer: Timer): void {
    // An overdue timer of a paused process is set again when it resumes.
    if (this.#condition !== 'running') return;
    this.#timers.delete(timer);
    this.#ran();
    timer.callback();
  }

  #clear(timer: Timer): void {
    this.#timers.delete(timer);
    if (timer.task !== null) timer.task.cancelled = true;
  }

  #resetTimers(): void {
    const byDue = [...this.#timers].sort((one, two) => one.due - two.due);
    for (const timer of byDue) this.#set(timer);
  }
}

interface Timer {
  /** In the process's own monotonic time. */
  readonly due: number;
  readonly callback: () => void;
  readonly kind: 'timer' | 'alarm';
  task: Task | null;
}

/** More than a network buffers for a process that does not read; the rest is lost. */
const MAX_HELD_COUNT = 65_536;
