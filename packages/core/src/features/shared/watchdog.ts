import { checkValue, formatDuration, type Rule } from '../../base/validation.ts';
import type { SharedContext } from './types.ts';

/** Returns the `watchdog()` of one run, in a page or a worker. */
export function watchdogOf(
  { sleep, fail }: Pick<SharedContext, 'sleep' | 'fail'>,
  clock: { now(): number },
): SharedContext['watchdog'] {
  return (ms) => {
    checkValue('ms', ms, POSITIVE, 'watchdog()');

    let dueAt = clock.now() + ms;
    const watch = async () => {
      for (let leftMs = ms; leftMs > 0; leftMs = dueAt - clock.now()) await sleep(leftMs);
      fail(new Error(`watchdog(): the connection was silent for ${formatDuration(ms)}.`));
    };
    // `sleep()` rejects when the run ends, which ends the watchdog too.
    watch().catch(() => undefined);

    return () => {
      dueAt = clock.now() + ms;
    };
  };
}

const POSITIVE: Rule = {
  type: 'number',
  expected: 'a positive number of milliseconds',
  isMet: (ms) => typeof ms === 'number' && ms > 0,
};
