import type { Clock } from '../base/clock.ts';
import { abortable } from '../base/promise.ts';
import { formatValue } from '../base/validation.ts';

/**
 * Calls the application's `minEpoch` option.
 * @throws if it fails, returns an invalid epoch or takes over 5 s, or if `signal` aborts.
 */
export async function readMinEpoch(
  minEpoch: (options: { readonly signal: AbortSignal }) => Promise<number>,
  {
    host,
    signal,
  }: { readonly host: Pick<Clock, 'timer'>; readonly signal?: AbortSignal | undefined },
): Promise<number> {
  const controller = new AbortController();
  const abort = (): void => controller.abort(signal?.reason);
  signal?.addEventListener('abort', abort, { once: true });
  const cancel = host.timer(
    () => controller.abort(new Error(`minEpoch() timed out after ${READ_TIMEOUT_MS} ms`)),
    READ_TIMEOUT_MS,
  );
  try {
    const asked = (async () => minEpoch({ signal: controller.signal }))();
    const epoch = await abortable(asked, controller.signal);
    if (Number.isSafeInteger(epoch) && epoch >= 0) return epoch;
    throw new RangeError(
      `minEpoch() must return a non-negative integer, got ${formatValue(epoch)}`,
    );
  } finally {
    cancel();
    signal?.removeEventListener('abort', abort);
  }
}

// A store that takes longer would hold up the whole cluster's first election.
const READ_TIMEOUT_MS = 5000;
