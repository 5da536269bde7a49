import type { Clock } from '../base/clock.ts';
import { nextTask } from './next-task.ts';
import { Alarm } from './worker-timer.ts';

/** The clock of code that has no node, or that outlives its node. */
export interface SystemClock extends Omit<Clock, 'timer'> {
  /** Unix time in milliseconds, on which all tabs agree. */
  wallNow(): number;
  /** Uniform in [0, 1), for jitter. */
  random(): number;
}

/** Real time. As on a node's clock, an alarm is on time even in a hidden page. */
export const SYSTEM_CLOCK: SystemClock = {
  now: () => performance.now(),
  wallNow: () => Date.now(),
  random: () => Math.random(),
  alarm: (callback, delayMs) => new Alarm(callback, delayMs).cancel,
  nextTask,
};
