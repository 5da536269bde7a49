import type { Scheduler } from './scheduler.ts';
import { between, type Random } from './sim-random.ts';

/** How long messages between the processes of a simulated browser take. */
export interface SimPipeTiming {
  readonly scheduler: Scheduler;
  readonly random: Random;
  latencyMs: readonly [number, number];
}

/** An ordered, one-way channel between two processes, with latency. */
export class SimPipe {
  readonly #timing: SimPipeTiming;
  #lastAt = 0;

  constructor(timing: SimPipeTiming) {
    this.#timing = timing;
  }

  send(callback: () => void): void {
    const { scheduler, random, latencyMs } = this.#timing;
    this.#lastAt = Math.max(this.#lastAt, scheduler.now + between(random, latencyMs));
    scheduler.schedule(this.#lastAt, callback);
  }
}
