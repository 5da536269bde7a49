import type { SignalingEventMap } from '../src/client/events.ts';
import type { SignalingClient } from '../src/internal.ts';

/** Resolves with the next event of a type, or rejects on timeout. */
export function once<K extends keyof SignalingEventMap>(
  client: SignalingClient,
  type: K,
  withinMs = 4_000,
): Promise<SignalingEventMap[K]> {
  const { promise, resolve, reject } = Promise.withResolvers<SignalingEventMap[K]>();
  const timer = setTimeout(() => reject(new Error(`no '${type}' within ${withinMs} ms`)), withinMs);
  const listener = (event: SignalingEventMap[K]): void => {
    clearTimeout(timer);
    client.removeEventListener(type, listener);
    resolve(event);
  };
  client.addEventListener(type, listener);
  return promise;
}

/** Polls a condition that has no event. */
export async function until(
  condition: () => boolean | Promise<boolean>,
  withinMs = 4_000,
  intervalMs = 5,
): Promise<void> {
  const end = performance.now() + withinMs;
  while (!(await condition())) {
    if (performance.now() > end) throw new Error(`not within ${withinMs} ms: ${condition}`);
    await new Promise((resolve) => setTimeout(resolve, intervalMs));
  }
}

/** Like `until()`, for a lasting condition that takes an HTTP request to check. */
export function untilFetched(condition: () => Promise<boolean>, withinMs: number): Promise<void> {
  return until(condition, withinMs, 200);
}
