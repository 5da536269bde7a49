import type { FencingToken } from '../base/token.ts';

/**
 * Protects a resource from stale leaders by checking fencing tokens.
 *
 * A fence checks the token, raises its high-water mark and runs the effect in one atomic step. The
 * type of effect depends on the resource. The technique follows Chubby's sequencers (Burrows, 2006,
 * section 2.4). Doyen also compares the holder, because without a quorum two leaders can share an
 * epoch.
 */
export interface Fence<Effect = never, Result = unknown> {
  /**
   * Raises the high-water mark without running an effect, which locks out older tokens. Call it at
   * the start of a term. Idempotent.
   *
   * @throws {@link FencedError} if the token is rejected, or DoyenError `bad-token` if it is
   * malformed. Nothing is changed.
   */
  open(token: FencingToken): Promise<void>;

  /**
   * Runs `effect` if the token is admitted. Repeated calls are not deduplicated.
   *
   * @returns The effect's result.
   * @throws {@link FencedError} if the token is rejected, or DoyenError `bad-token` if it is
   * malformed. Nothing is changed.
   */
  admit(token: FencingToken, effect: Effect): Promise<Result>;

  /**
   * Returns the highest admitted epoch, or 0 if none. It never decreases while the resource exists.
   */
  highestEpoch(): Promise<number>;
}

/** A fence whose effects are functions. */
export interface FunctionFence<Scope = void> extends Fence<(scope: Scope) => unknown> {
  /**
   * Calls `effect` if the token is admitted, and passes on its result or error.
   *
   * @throws {@link FencedError} if the token is rejected, or DoyenError `bad-token` if it is
   * malformed. Nothing is changed.
   */
  admit<Result>(
    token: FencingToken,
    effect: (scope: Scope) => Result | PromiseLike<Result>,
  ): Promise<Result>;
}

/**
 * Creates a `minEpoch` option for `join()`, so that a restarted cluster is not rejected as stale by
 * its own resources.
 *
 * @param fences - The fences that the cluster writes through.
 * @returns A function that reads the highest epoch across all of them, and rejects if any read
 * fails.
 * @example
 * const node = await join({ cluster: 'orders', transport, minEpoch: minEpochOf(fence) });
 */
export function minEpochOf(
  ...fences: readonly Pick<Fence, 'highestEpoch'>[]
): () => Promise<number> {
  return async () =>
    Math.max(0, ...(await Promise.all(fences.map((fence) => fence.highestEpoch()))));
}
