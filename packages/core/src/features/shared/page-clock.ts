import type { Clock } from '../../base/clock.ts';
import { SYSTEM_CLOCK } from '../../base/within.ts';

export type PageClock = Pick<Clock, 'alarm' | 'now'> & { wallNow(): number; random(): number };

/** A listener starts before there is a node whose clock it could use, and can outlive that node. */
export const PAGE_CLOCK: PageClock = {
  alarm: (callback, delayMs) => SYSTEM_CLOCK.alarm(callback, delayMs),
  now: () => SYSTEM_CLOCK.now(),
  wallNow: () => Date.now(),
  random: () => Math.random(),
};
