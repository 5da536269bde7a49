import type { DoyenNode, NodeState } from '@doyen/core';
import { useCallback, useSyncExternalStore } from 'react';

/**
 * Subscribes to a node's `state`: `joining`, `joined`, `isolated` (probably offline), `left` or
 * `failed`.
 *
 * @param node - The result of {@link useNode} or `join()`. Only the latter can render as
 * `'failed'`, because `useNode()` throws the failure to an error boundary.
 * @returns The state, or `'joining'` if `node` is `null` and during server rendering.
 * @example
 * const isOffline = useNodeStatus(node) === 'isolated';
 */
export function useNodeStatus(node: DoyenNode | null): NodeState {
  const subscribe = useCallback(
    (changed: () => void) => {
      node?.addEventListener('statechange', changed);
      return () => node?.removeEventListener('statechange', changed);
    },
    [node],
  );

  return useSyncExternalStore(
    subscribe,
    () => node?.state ?? 'joining',
    () => 'joining',
  );
}
