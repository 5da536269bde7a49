import type { DoyenNode } from './node.ts';

// Kept in this layer so that `shared()` and the devtools do not import each other.
const nodes = new Set<DoyenNode>();

/** Lists a node in {@link sharedNodes} until it leaves or fails. */
export function trackSharedNode(node: DoyenNode): void {
  if (node.hasEnded) return;
  nodes.add(node);
  node.addEventListener('statechange', () => node.hasEnded && nodes.delete(node));
}

/**
 * Lists the nodes that `shared()` has open in this tab, for debugging.
 *
 * @returns One node for each name and key that is in use.
 * @example
 * console.log(sharedNodes().map((node) => node.inspect()));
 */
export function sharedNodes(): DoyenNode[] {
  return [...nodes];
}
