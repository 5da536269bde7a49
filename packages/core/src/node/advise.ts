import type { Advisor } from './feature.ts';
import type { Work } from './lead.ts';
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

/**
 * Like `lead()`, for work that gives its own advice. It is not the node's job, or a leader that runs only
 * this work would keep the application's job from the members that want it.
 */
export function runOnLeader(node: DoyenNode, work: Work, signal: AbortSignal): Promise<void> {
  return node.leadership.run(work, { signal }, { isJob: false });
}
