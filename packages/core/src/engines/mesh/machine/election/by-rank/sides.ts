// Decides which side keeps its leader when a network partition heals (E16).

import type { Tiebreak } from '../../../../../base/member.ts';
import { isAlly } from '../../members/entry.ts';
import { others } from '../../members/roster.ts';
import { claimHashOf, countDevices, epochOf, type View } from '../../members/view.ts';
import type { MemberRecord, Weight } from '../../wire/record.ts';

/** Without a tiebreaker reading, a side counts its devices and is the youngest. */
export function weightOf(view: View, reading: Tiebreak | null): Weight {
  // Count allies, not the roster. The roster keeps suspects, and members that this leader can hear
  // but that no longer hear it, so a leader that was cut off would seem to have the whole room.
  const side = [view.self, ...others(view).filter(isAlly)];
  const sideSize = side.length;
  const createdAt = Number.MAX_SAFE_INTEGER;

  // A leader that returns from a denial would otherwise take the job from a member that runs it.
  if (view.isBarred) return { nodeCount: 0, createdAt, sideSize };
  return { nodeCount: countDevices(view, side), createdAt, ...reading, sideSize };
}

/** Negative when `a` is the heavier side. */
export function compareWeights(a: Weight, b: Weight): number {
  if (!a.sideSize || !b.sideSize) return b.sideSize - a.sideSize;
  return b.nodeCount - a.nodeCount || a.createdAt - b.createdAt || b.sideSize - a.sideSize;
}

/** Whether a claim comes from another side, as opposed to a failover or handover on this one. */
export function isForeign(view: View, { instance, succeeds }: MemberRecord): boolean {
  if (instance === view.claim?.instance || succeeds === claimHashOf(view)) return false;
  // A leader that is cut off loses its allies one by one, over about a heartbeat. If the
  // successor's claim reached it in that time and counted as a merge, it could win with members
  // that already follow the successor. So a claim by such a recent ally is an ordinary failover.
  return view.now > alliedUntil(view, instance) + view.intervalMs;
}

/**
 * Whether a side that no longer has a leader loses a merge to a foreign claim (E17). A node that
 * only missed a failover does not, nor does one that meets a lone newcomer: it may hold the only
 * copy of a state.
 */
export function losesWithoutLeader(view: View, claim: MemberRecord): boolean {
  if (!view.claim || claim.status !== 'alive') return false;
  // The former leader has already conceded: it forwarded the winning claim when it stepped down.
  if (view.succession.epoch === epochOf(view) && view.now < view.succession.until) return true;

  const splitAt = alliedUntil(view, claim.instance);
  // The claimant was never an ally. On a tie, such as a frozen host and a newcomer that led alone,
  // conceding could discard the host's values.
  if (splitAt === -Infinity) return claim.sideSize > sideSizeOf(view);

  // If the leader and the claimant were lost at about the same time, this node was merely cut off
  // during a failover. It has no history of its own to give up, so it must not report `merged`.
  const wasLedSinceSplit = alliedUntil(view, view.claim.instance) > splitAt + 2 * view.intervalMs;
  return wasLedSinceSplit && claim.sideSize >= sideSizeOf(view);
}

/** Whether this node has been separated from an ally, which is never true of a newcomer. */
export function isReturning(view: View): boolean {
  return [...view.known.values()].some(
    (entry) => Number.isFinite(entry.alliedUntil) && entry.record.status !== 'left',
  );
}

const sideSizeOf = (view: View): number => 1 + others(view).filter(isAlly).length;

function alliedUntil(view: View, instance: string): number {
  if (instance === view.self.instance) return Infinity;
  return view.known.get(instance)?.alliedUntil ?? -Infinity;
}
