import { nameOf } from '../name.ts';
import type { Condition } from '../tab.ts';
import type { ClusterView } from './cluster-view.ts';

export interface Situation {
  readonly condition: Condition;
  /** The value of `node.state`. */
  readonly state: string;
  readonly cluster: ClusterView;
  /** The current problem, if any. */
  readonly problem: string | null;
  /** The ID of the leader, if it is one of this page's peers. */
  readonly leadingPeer: string | null;
}

/** Returns the status headline. */
export function headlineOf({ condition, state, cluster, leadingPeer }: Situation): string {
  const successor = leadingPeer ? ` ${nameOf(leadingPeer)} leads now.` : '';
  if (condition === 'crashed') return `This tab has crashed.${successor}`;
  if (condition === 'left') return `This tab has left.${successor}`;
  if (condition === 'failed') return 'This tab’s node has failed.';
  if (condition === 'frozen') return `This tab is frozen.${successor}`;
  const { leader, self, members } = cluster;
  if (!leader) return state === 'joining' ? 'Looking for others…' : 'Electing a leader…';
  if (leader !== self) return `${nameOf(leader)} leads. This tab follows.`;
  return members.length > 1 ? 'This tab leads.' : 'This tab leads and is the only member.';
}

/** What to try next, or what is wrong. */
export function hintOf(situation: Situation): string {
  const { condition, cluster, problem, leadingPeer } = situation;
  if (leadingPeer && (condition === 'crashed' || condition === 'left'))
    return 'It continues the picture. Join again to see its progress.';
  if (condition === 'crashed') return 'The other members detect this within seconds and continue.';
  if (condition === 'left') return 'The other members were notified and continue without it.';
  if (condition === 'frozen')
    return 'If it was the leader, the others elect a new one. Thaw it to resume as a follower.';
  if (problem) return problem;
  if (condition === 'failed') return 'Click “Join again” to retry.';
  const count = cluster.members.length;
  if (count === 1)
    return 'Add two peers, or open more tabs here or on another device on your network.';
  if (count === 2) return 'Add one more peer or tab, then crash the leader.';
  return cluster.leader === cluster.self
    ? 'Crash or freeze this tab, and another member finishes the picture.'
    : 'Close the leader, and watch another member finish the picture.';
}
