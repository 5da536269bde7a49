import type { DoyenNode, Member } from '@doyen/core';
import { useCallback, useSyncExternalStore } from 'react';

/**
 * Subscribes to the current leader.
 *
 * @param node - The result of {@link useNode}.
 * @returns The leader, or `null` if there is none or the node has not joined yet.
 * @example
 * const leader = useLeader(useNode('orders'));
 */
export function useLeader(node: DoyenNode | null): Member | null {
  const subscribe = useCallback(
    (changed: () => void) => {
      const listening = new AbortController();
      const { signal } = listening;
      node?.leadership.addEventListener('change', changed, { signal });
      node?.addEventListener('memberupdate', changed, { signal });
      return () => listening.abort();
    },
    [node],
  );

  return useSyncExternalStore(
    subscribe,
    () => node?.leadership.current ?? null,
    () => null,
  );
}
