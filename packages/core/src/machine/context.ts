import { isPlausibleEpoch } from '../base/epoch.ts';
import type { Effect } from './effect.ts';
import type { NodeOptions } from './options.ts';

/** The machine has this in place of a clock, timers and I/O. */
export interface Context {
  readonly options: NodeOptions;
  /** The option `detection.heartbeatIntervalMs`, by which most rules count. */
  readonly intervalMs: number;
  /** The host carries these out after this input, in order. */
  readonly effects: Effect[];
  /** Time of the current input. */
  now: number;
  /** When a part of the machine has something to do next. */
  dueAt: number;
}

/** Makes the machine poll all its parts at `at` or sooner: at once, if no time is given. */
export function wake(context: Context, at = context.now): void {
  context.dueAt = Math.min(context.dueAt, at);
}

/** Whether this time has come. If it has not, the machine polls again when it has. */
export function isDue(context: Context, at: number): boolean {
  if (context.now < at) wake(context, at);
  return context.now >= at;
}

export function emit(context: Context, effect: Effect): void {
  context.effects.push(effect);
}

/** Reports that input over the link `peer` broke a rule. */
export function violation(context: Context, peer: string, rule: string, detail: string): void {
  emit(context, { type: 'violation', peer, rule, detail });
}

/** Whether to believe an epoch or incarnation that comes from outside (E11). */
export function isPlausible({ options, now }: Context, epoch: number): boolean {
  return isPlausibleEpoch(epoch, options.wallNow + now - options.now);
}
