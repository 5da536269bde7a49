import type { FencingToken } from '../base/token.ts';

/**
 * The guard at a resource: it lets only the newest leader act there (X1). Each kind of resource has effects of
 * its own kind. Every fence lets an effect happen in the same atomic step in which it checks the token and
 * raises its mark.
 */
export interface Fence<Effect = never, Result = unknown> {
  /**
   * Shuts out every older token, before the first effect of this one: call it when a term begins.
   * A second call with the same token changes nothing.
   * @throws FencedError when the token is refused; DoyenError `bad-token`. Nothing changed then.
   */
  open(token: FencingToken): Promise<void>;

  /**
   * Lets `effect` happen, unless the token is refused, and gives its result. When a leader calls again
   * with the newest token, the effect happens again.
   * @throws FencedError when the token is refused; DoyenError `bad-token`. Nothing changed then.
   */
  admit(token: FencingToken, effect: Effect): Promise<Result>;

  /** The highest epoch admitted, 0 before the first. It never falls, also across restarts. */
  highestEpoch(): Promise<number>;
}

/** A fence whose effects are functions; it calls them in the step that has checked the token. */
export interface FunctionFence<Scope = void> extends Fence<(scope: Scope) => unknown> {
  /**
   * Calls `effect`, unless the token is refused. Rejects with the error that `effect` throws.
   * @throws FencedError when the token is refused; DoyenError `bad-token`. Nothing changed then.
   */
  admit<Result>(
    token: FencingToken,
    effect: (scope: Scope) => Result | PromiseLike<Result>,
  ): Promise<Result>;
}

/**
 * For the option `minEpoch` of `join()`: the highest epoch that any of these fences has admitted, so
 * that a cluster that starts anew is not stale to its own resources.
 */
export function minEpochOf(
  ...fences: readonly Pick<Fence, 'highestEpoch'>[]
): () => Promise<number> {
  return async () =>
    Math.max(0, ...(await Promise.all(fences.map((fence) => fence.highestEpoch()))));
}
