import type { DoyenNode } from '@doyen/core';
import { useLeader } from './use-leader.ts';

/**
 * Returns whether this page is the leader, and renders again when that changes.
 *
 * Use it for display. Run leader work in {@link useLead}, which also moves leadership to a page
 * that has the work mounted.
 *
 * @param node - The result of {@link useNode}.
 * @returns `false` while joining, while there is no leader and during server rendering.
 * @example
 * const isLeader = useIsLeader(useNode('mail'));
 */
export function useIsLeader(node: DoyenNode | null): boolean {
  return useLeader(node)?.link === 'self';
}
