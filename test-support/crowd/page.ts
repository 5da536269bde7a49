import type { Journal } from '../../packages/core/src/base/journal.ts';
import type { Lifecycle } from '../../packages/core/src/base/link.ts';
import type { Platform } from '../../packages/core/src/platform/platform.ts';
import type { MemoryJournals } from '../../packages/core/src/store/memory-journal.ts';
import type { Scheduler } from '../../packages/core/src/testing/simulator/scheduler.ts';

export interface Phone {
  readonly name: string;
  /** How many times longer than a desktop it takes for everything. */
  readonly slowness: number;
  readonly rttMs: number;
  /** Two phones behind strict NATs never get a link. */
  readonly hasStrictNat: boolean;
  readonly journals: MemoryJournals;
}

/** A page on a phone. Its tasks queue up for one thread, and each takes time. */
export class Page implements Platform {
  readonly phone: Phone;
  readonly device: string;
  readonly random: () => number;
  condition: 'running' | 'suspended' | 'closed' = 'running';
  /** When the thread will have finished the work that it has begun. */
  busyUntil = 0;
  /** Delivers a lifecycle event to the page's node. */
  notify: (kind: Lifecycle) => void = () => undefined;
  readonly #scheduler: Scheduler;
  readonly #tasks: (() => void)[] = [];
  #isScheduled = false;

  constructor(phone: Phone, scheduler: Scheduler, random: () => number) {
    this.phone = phone;
    this.device = phone.name;
    this.random = random;
    this.#scheduler = scheduler;
  }

  readonly now = () => this.#scheduler.now;
  readonly wallNow = () => 1.8e12 + this.now();
  readonly alarm = (callback: () => void, delayMs: number) => this.timer(callback, delayMs);
  readonly deviceJournal = (key: string): Journal =>
    this.phone.journals.open(key, (_kind, operation) =>
      new Promise<void>((resolve) => this.timer(resolve, DISK_MS)).then(operation),
    );

  watchLifecycle(listener: (kind: Lifecycle) => void): void {
    this.notify = listener;
  }

  timer(callback: () => void, delayMs: number): () => void {
    const task = this.#scheduler.schedule(this.now() + Math.max(1, delayMs), () =>
      this.nextTask(() => void (task.cancelled || callback())),
    );
    return () => {
      task.cancelled = true;
    };
  }

  nextTask(callback: () => void): void {
    if (this.condition === 'closed') return;
    this.#tasks.push(callback);
    this.#schedule();
  }

  /** Keeps the thread busy with work that takes `ms` on a desktop. */
  spend(ms: number): void {
    this.busyUntil = Math.max(this.busyUntil, this.now()) + ms * this.phone.slowness;
  }

  lock(): void {
    this.nextTask(() => this.notify('hidden'));
    this.timer(() => (this.condition = 'suspended'), 500);
  }

  unlock(): void {
    this.condition = 'running';
    this.nextTask(() => this.notify('visible'));
  }

  #schedule(): void {
    if (this.#isScheduled || this.#tasks.length === 0) return;
    this.#isScheduled = true;
    this.#scheduler.schedule(this.busyUntil, () => {
      this.#isScheduled = false;
      if (this.condition !== 'running') return;
      if (this.now() >= this.busyUntil) {
        this.spend(TASK_MS);
        this.#tasks.shift()?.();
      }
      this.#schedule();
    });
  }
}

const TASK_MS = 0.05;
const DISK_MS = 4;
