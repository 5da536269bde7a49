import { sleep } from '../base/sleep.ts';
import type { Engine } from './engine.ts';
import { RestartBackoff } from './restart-backoff.ts';

export interface RetryOptions {
  readonly platform: Pick<Engine['platform'], 'alarm' | 'random' | 'wallNow'>;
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
  { platform, signal, onOutage, isFinal }: RetryOptions,
): Promise<T> {
  const backoff = new RestartBackoff();
  for (let failures = 0; ; failures++) {
    try {
      return await attempt();
    } catch (error) {
      signal.throwIfAborted();
      if (isFinal?.(error)) throw error;
      if (failures === 0) onOutage(error);
    }
    await sleep(platform, backoff.nextDelayMs(platform.random()), signal);
  }
}
