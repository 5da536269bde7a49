import { isPlausibleEpoch } from '../../../base/epoch.ts';
import type { Effect } from './effect.ts';
import type { NodeOptions } from './options.ts';

/** Stands in for the clock, timers and I/O, which the machine does not have. */
export interface Context {
  readonly options: NodeOptions;
  /** `detection.heartbeatIntervalMs`, the unit of most timeouts. */
  readonly intervalMs: number;
  /**
   * Routine pings leave at this time and every `intervalMs` after it (M13b). It is random, so that
   * nodes that start together do not all ping the leader at the same moment.
   */
  readonly firstTickAt: number;
  /** The driver executes these in order after the current input. */
  readonly effects: Effect[];
  /** Time of the current input. */
  now: number;
  /** The earliest deadline of any component. */
  dueAt: number;
}

/** Schedules a poll no later than `at`, which defaults to now. */
export function wake(context: Context, at = context.now): void {
  context.dueAt = Math.min(context.dueAt, at);
}

/** Returns whether `at` has been reached, and schedules a poll for it if not. */
export function isDue(context: Context, at: number): boolean {
  if (context.now < at) wake(context, at);
  return context.now >= at;
}

export function emit(context: Context, effect: Effect): void {
  context.effects.push(effect);
}

/** Reports a protocol violation on the link `peer`. */
export function violation(context: Context, peer: string, rule: string, detail: string): void {
  emit(context, { type: 'violation', peer, rule, detail });
}

/** Whether an untrusted epoch or incarnation is small enough to accept (E11). */
export function isPlausible({ options, now }: Context, epoch: number): boolean {
  return isPlausibleEpoch(epoch, options.wallNow + now - options.now);
}
