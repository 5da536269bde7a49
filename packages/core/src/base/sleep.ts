import { type Clock, MAX_TIMER_MS } from './clock.ts';
import { abortable, withResolvers } from './promise.ts';
import { checkValue, DURATION } from './validation.ts';

/**
 * Resolves after `ms`, or rejects with the reason of `signal`.
 * @throws TypeError or RangeError if `ms` is not a non-negative number.
 */
export async function sleep(
  clock: Pick<Clock, 'alarm'>,
  ms: number,
  signal: AbortSignal,
): Promise<void> {
  checkValue('ms', ms, DURATION, 'sleep()');
  let remainingMs = ms;
  // One timer cannot last longer than 25 days, so a monthly job would run early.
  do {
    const { promise, resolve } = withResolvers<void>();
    const cancel = clock.alarm(resolve, Math.min(remainingMs, MAX_TIMER_MS));
    await abortable(promise, signal).finally(cancel);
    remainingMs -= MAX_TIMER_MS;
  } while (remainingMs > 0);
  signal.throwIfAborted();
}
