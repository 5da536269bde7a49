import type { DoyenNode } from '@doyen/core';
import { join as joinTabs } from '@doyen/core/tabs';
import { useCallback, useSyncExternalStore } from 'react';
import { type Join, outcomeOf, subscribe } from './shared-node.ts';

export type { Join };

/**
 * This page's node in a cluster; `null` until it has joined, and on a server. All components that name the
 * same cluster have the same node. It leaves when the last of them is gone.
 *
 * `join` is for other options, or other clusters than the tabs of one browser. Only that of the first
 * component counts.
 *
 * @throws to the nearest error boundary if `join` rejects, or if the node fails later (for example with
 * `storage-cleared`).
 */
export function useNode(cluster: string, join: Join = joinTabs): DoyenNode | null {
  // Another `join` is no reason to join again: most callers make a new function each time.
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
