import type { Clock } from '../base/clock.ts';
import { abortable, withResolvers } from '../base/promise.ts';

export interface RetryOptions {
  readonly host: Pick<Clock, 'timer'>;
  /** Ends the retries. An attempt in progress still runs to its end. */
  readonly signal: AbortSignal;
  /** Called for the first failure only, or an outage would report a fault every few seconds. */
  onOutage(error: unknown): void;
  /** Whether an error is beyond the reach of a retry. */
  readonly isFinal?: (error: unknown) => boolean;
}

/**
 * Calls `attempt` until it succeeds, with exponential backoff (E14a, E22).
 * @throws a final error, or the reason of `signal`.
 */
export async function retry<T>(
  attempt: () => Promise<T>,
  { host, signal, onOutage, isFinal }: RetryOptions,
): Promise<T> {
  for (let failures = 0; ; failures++) {
    try {
      return await attempt();
    } catch (error) {
      signal.throwIfAborted();
      if (isFinal?.(error)) throw error;
      if (failures === 0) onOutage(error);
    }
    const { promise, resolve } = withResolvers<void>();
    const cancel = host.timer(resolve, Math.min(FIRST_RETRY_MS * 2 ** failures, MAX_RETRY_MS));
    await abortable(promise, signal).finally(cancel);
  }
}

const FIRST_RETRY_MS = 500;
const MAX_RETRY_MS = 10_000;
