import type { DoyenNode } from '@doyen/core';
import { type SharedState, state } from '@doyen/core/service';
import { useCallback, useSyncExternalStore } from 'react';

const NONE: unique symbol = Symbol('no value yet');

/**
 * Subscribes to a shared `state()`.
 *
 * @param node - The result of {@link useNode}.
 * @param name - The name of the state.
 * @param initial - The value to use until the leader sets one.
 * @returns The latest value and the state, which the leader updates with `state.set(term, next)`.
 * If `node` is `null`, returns `[initial, null]`.
 * @throws TypeError or RangeError if `name` is invalid.
 * @example
 * const [isOnline, online] = useSharedState(node, 'online', false);
 */
export function useSharedState<T>(
  node: DoyenNode | null,
  name: string,
  initial: T,
): readonly [value: T, state: SharedState<T> | null] {
  const shared = node && state(node, name, initial);
  const subscribe = useCallback(
    (changed: () => void) => shared?.subscribe(changed) ?? (() => undefined),
    [shared],
  );
  // `initial` is often a new object on every render, which must not count as a change.
  const value = useSyncExternalStore<T | typeof NONE>(
    subscribe,
    () => (shared ? shared.value : NONE),
    () => NONE,
  );
  return [value === NONE ? initial : (value as T), shared];
}
