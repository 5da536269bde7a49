import type { Advisor } from './feature.ts';
import type { DoyenNode } from './node.ts';

/**
 * Lets another package propose and veto handovers until `signal` aborts.
 *
 * @returns A function to call when its advice may have changed.
 */
export function adviseHandover(node: DoyenNode, advisor: Advisor, signal: AbortSignal): () => void {
  node.features.add(advisor);
  signal.addEventListener('abort', () => node.features.remove(advisor));
  return () => node.featureHost.handover.review();
}
