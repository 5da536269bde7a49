import type { DoyenNode } from '@doyen/core';
import { join as joinTabs } from '@doyen/core/tabs';
import { useCallback, useSyncExternalStore } from 'react';
import { type Join, outcomeOf, subscribe } from './shared-node.ts';

export type { Join };

/**
 * Joins a cluster. Components that use the same cluster name share one node, which leaves when the
 * last of them unmounts.
 *
 * @param cluster - The cluster name.
 * @param join - A custom join function, for other options or a cluster that spans devices. Defaults
 * to `join()` from `@doyen/core/tabs`. Only the first component's function is used.
 * @returns The node, or `null` while joining and during server rendering.
 * @throws To the nearest error boundary if `join` rejects, or if the node fails later (for example
 * with `storage-cleared`).
 * @example
 * const node = useNode('orders');
 */
export function useNode(cluster: string, join: Join = joinTabs): DoyenNode | null {
  // Do not rejoin when `join` changes: most callers create a new function on every render.
  // biome-ignore lint/correctness/useExhaustiveDependencies: see above
  const use = useCallback((changed: () => void) => subscribe(cluster, join, changed), [cluster]);
  const outcome = useSyncExternalStore(
    use,
    () => outcomeOf(cluster),
    () => null,
  );
  if (outcome instanceof Error) throw outcome;
  return outcome;
}
