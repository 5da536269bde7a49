import { site } from '#site';
import type { Progress } from '../computation/progress.ts';
import { nameOf } from '../name.ts';
import type { Condition } from '../tab.ts';
import type { ClusterView } from './cluster-view.ts';

export interface Situation {
  readonly condition: Condition;
  /** The value of `node.state`. */
  readonly state: string;
  readonly cluster: ClusterView;
  readonly progress: Progress;
  /** Whether "Crash the leader" is waiting for the picture to get under way. */
  readonly isCrashPending: boolean;
  /** Whether the leader has been crashed, and the members have yet to notice. */
  readonly hasLeaderCrashed: boolean;
  /** The ID of the leader, if it is one of this page's peers. */
  readonly leadingPeer: string | null;
}

/** Returns the status headline. */
export function headlineOf({
  condition,
  state,
  cluster,
  leadingPeer,
  hasLeaderCrashed,
}: Situation): string {
  const successor = leadingPeer ? ` ${nameOf(leadingPeer)} leads now.` : '';
  if (condition === 'crashed') return `This tab has crashed.${successor}`;
  if (condition === 'left') return `This tab has left.${successor}`;
  if (condition === 'failed') return 'This tab’s node has failed.';
  if (condition === 'frozen') return `This tab is frozen.${successor}`;
  const { leader, self, members } = cluster;
  if (!leader) return state === 'joining' ? 'Looking for others…' : 'Electing a leader…';
  if (hasLeaderCrashed) return `${nameOf(leader)} has crashed.`;
  if (leader !== self) return `${nameOf(leader)} leads. This tab follows.`;
  return members.length > 1 ? 'This tab leads.' : 'This tab leads and is the only member.';
}

/** What has happened, or what to try next. */
export function hintOf(situation: Situation): string {
  const { condition, cluster, progress, leadingPeer } = situation;
  if (leadingPeer && (condition === 'crashed' || condition === 'left'))
    return 'It continues the picture. Join again to see its progress.';
  if (condition === 'crashed') return 'The other members detect this within seconds and continue.';
  if (condition === 'left') return 'The other members were notified and continue without it.';
  if (condition === 'frozen')
    return 'If it was the leader, the others elect a new one. Thaw it to resume as a follower.';
  if (condition === 'failed') return 'Click “Join again” to retry.';
  if (situation.isCrashPending) return 'The leader crashes as soon as a picture is under way.';
  if (situation.hasLeaderCrashed) return 'The others notice its silence within seconds.';
  if (!cluster.leader) return 'The leader hands out the tiles, so the work waits for one.';
  if (cluster.members.length === 1) {
    return site.linkForOthers
      ? 'Add a peer, or open another tab here or on another device on your network.'
      : 'Add a peer, or open another tab.';
  }
  const kept = progress.tiles.filter(({ epoch }) => epoch < cluster.epoch).length;
  if (kept > 0 && kept < progress.total) {
    if (kept === progress.done) {
      return 'The new leader is collecting the finished tiles. It waits a few seconds for any member that has gone silent.';
    }
    const tiles = kept === 1 ? '1 finished tile' : `${kept} finished tiles`;
    return `Epoch ${cluster.epoch} kept ${tiles} and continued from there.`;
  }
  return progress.total > 0 && progress.done === progress.total
    ? 'Finished. The button starts over, and crashes the leader partway through.'
    : 'Crash it, and another member finishes the picture.';
}
