import type { Entry } from './entry.ts';
import { unsuspected } from './roster.ts';
import type { View } from './view.ts';

/** When this node gives up on a suspected leader. Links recover one by one, so leaving isolation restarts the window (M10). */
export function leaderLapsesAt(view: View, leader: Entry): number {
  const startedAt = Math.max(leader.suspectedAt, view.lastIsolatedAt);
  const evictedAt = leader.suspectedAt + view.options.detection.suspicionMs;
  return Math.min(startedAt + leaderSuspicionMs(view, leader), evictedAt);
}

/** How long a suspected leader keeps leadership. Each confirmation shortens the timeout (M16). */
function leaderSuspicionMs(view: View, { hint, accusers }: Entry): number {
  if (hint === 'away') return 0;
  const { suspicionMs, minLeaderSuspicionMs } = view.options.detection;
  const asked = unsuspected(view);
  const isAlone = asked.length === 0;
  if (view.isIsolated || (isAlone && hint === 'present')) return suspicionMs;
  if (isAlone) return Math.min(Math.max(UNCONFIRMED_MS, minLeaderSuspicionMs), suspicionMs);
  const expected = Math.min(MAX_CONFIRMATIONS, asked.length);
  const given = asked.filter(({ instance }) => accusers.has(instance)).length;
  return suspicionWindow(given, expected, minLeaderSuspicionMs, suspicionMs);
}

/**
 * Decays from `maxMs` with no confirmations to `minMs` with all (Lifeguard, Dadgar et al. 2018,
 * §IV-B).
 */
export function suspicionWindow(given: number, expected: number, minMs: number, maxMs: number) {
  const share = Math.log(given + 1) / Math.log(expected + 1);
  return Math.max(minMs, Math.floor(maxMs - (maxMs - minMs) * share));
}

/** Further confirmations add little confidence, because their errors are correlated. */
const MAX_CONFIRMATIONS = 3;
/** The leader's suspicion timeout when no other member can confirm. */
const UNCONFIRMED_MS = 5000;
