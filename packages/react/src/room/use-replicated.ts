// Import only types, so that mutative stays out of applications that never call `replicated()`.
import type { Immutable, Replicated } from '@doyen/room/replicated';
import { useEffect, useState, useSyncExternalStore } from 'react';
import { useSelection } from '../use-selection.ts';

/**
 * Subscribes to a `replicated()` state, or to a part of it.
 *
 * @param state - The result of `replicated()`.
 * @param selector - Picks what the component needs. It may be inline and may return a new object.
 * Defaults to the whole value.
 * @param isEqual - Compares two selections. While it returns `true`, the component keeps the
 * previous one and does not rerender. Defaults to `Object.is`.
 * @returns The selection from the latest committed value, or from the initial value until the state
 * is ready. See {@link useReplicatedReady}.
 * @example
 * const owner = useReplicated(seats, (value) => value.sold[seat]);
 */
export function useReplicated<State, Selection = Immutable<State>>(
  state: Replicated<State>,
  selector?: (value: Immutable<State>) => Selection,
  isEqual?: (previous: Selection, next: Selection) => boolean,
): NoInfer<Selection>;
/**
 * Subscribes to a state that may be absent, because `useNode()` returns `null` while joining
 * and during server rendering.
 *
 * @param state - The result of `replicated()`, or `null` or `undefined` to use none.
 * @param selector - Picks what the component needs. It is not called without a state.
 * @param isEqual - Compares two selections. Defaults to `Object.is`.
 * @returns The selection, or `undefined` without a state.
 * @example
 * const seats = useMemo(() => node && openSeats(node), [node]);
 * const owner = useReplicated(seats, (value) => value.sold[seat]);
 */
export function useReplicated<State, Selection = Immutable<State>>(
  state: Replicated<State> | null | undefined,
  selector?: (value: Immutable<State>) => Selection,
  isEqual?: (previous: Selection, next: Selection) => boolean,
): NoInfer<Selection> | undefined;
export function useReplicated(
  state: Replicated<unknown> | null | undefined,
  selector?: (value: unknown) => unknown,
  isEqual?: (previous: unknown, next: unknown) => boolean,
): unknown {
  return useSelection(state, 'value', selector, isEqual);
}

/**
 * Reports whether a `replicated()` state has the cluster's value rather than its initial one. It
 * stays ready during a failover.
 *
 * @param state - The result of `replicated()`, or `null` or `undefined` to use none.
 * @returns `false` until then, without a state, and during server rendering.
 * @throws To the nearest error boundary if the state cannot become ready, for example with
 * `migration-failed`, `outdated-version` or `storage-corrupt`.
 * @example
 * const isReady = useReplicatedReady(seats);
 */
export function useReplicatedReady<State>(state: Replicated<State> | null | undefined): boolean {
  const [failure, setFailure] = useState<{ state: unknown; error: unknown }>();
  useEffect(() => {
    const mounted = new AbortController();
    state?.ready({ signal: mounted.signal }).catch((error) => {
      if (!mounted.signal.aborted && error.code !== 'left') setFailure({ state, error });
    });
    return () => mounted.abort();
  }, [state]);

  const isReady = useSyncExternalStore(
    state?.subscribe ?? ignore,
    () => state?.isReady ?? false,
    () => false,
  );

  if (failure && failure.state === state) throw failure.error;
  return isReady;
}

const ignore = () => () => undefined;
