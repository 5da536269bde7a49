import { DoyenError, type DoyenNode } from '@doyen/core';
import type { Job } from '../computation/job.ts';
import { progressOf } from '../computation/progress.ts';

/**
 * Keeps a peer from leading while another tab is in the cluster. A closing tab announces that it is
 * leaving, but takes its peers with it silently. If one of them led, or were next in line, the
 * other tabs would wait for it to time out.
 *
 * @param network - The name of the peer's network, which its tab has as `meta`. Peers have none.
 */
export function deferToTabs(node: DoyenNode, network: string): void {
  const { leadership } = node;

  function shouldDefer(): boolean {
    const tabs = node.members.filter(({ meta }) => meta);
    const hasOtherTab = tabs.some(({ meta }) => meta !== network);
    // Peers that are cut off from every tab need a leader of their own.
    return hasOtherTab && tabs.some(({ status }) => status === 'alive');
  }

  async function review(): Promise<void> {
    // Merely withdrawing could elect the new tab, which has yet to receive the picture.
    const ownTab = node.members.find(({ meta, status }) => meta === network && status === 'alive');
    if (leadership.isSelf && ownTab && shouldDefer()) {
      await leadership.transfer(ownTab.id).catch(ignoreFailedHandover);
    }

    leadership.setCandidacy(!shouldDefer());
  }

  for (const type of ['memberjoin', 'membersuspect', 'memberalive', 'memberleave'] as const) {
    node.addEventListener(type, review);
  }
  void review();
}

/**
 * Hands leadership back to a peer once the other tabs have gone. Otherwise "Crash the leader" would
 * hit the node that draws the page.
 */
export function returnToPeers(node: DoyenNode, job: Job): void {
  function review(): void {
    const others = node.members.filter(({ id }) => id !== node.id);
    if (!node.leadership.isSelf || others.some(({ meta }) => meta)) return;

    // Another change of leader before the picture has resumed would prolong its pause.
    const { epoch } = node.leadership;
    const { done, total, tiles } = progressOf(job);
    const hasResumed = done === total || tiles.some((tile) => tile.epoch === epoch);
    if (job.value.epoch !== epoch || !hasResumed) return;

    const peer = others.find(({ candidate, status }) => candidate && status === 'alive');
    if (peer) void node.leadership.transfer(peer.id).catch(ignoreFailedHandover);
  }

  node.addEventListener('memberupdate', review);
  node.addEventListener('memberleave', review);
  job.addEventListener('change', review);
}

/** A merge or a crash can interrupt a handover. The election then decides who leads. */
function ignoreFailedHandover(error: unknown): void {
  if (!(error instanceof DoyenError)) throw error;
}
