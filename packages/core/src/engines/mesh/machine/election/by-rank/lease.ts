import { isDue } from '../../context.ts';
import { isInGracePeriod } from '../../members/detector.ts';
import type { Entry } from '../../members/entry.ts';
import { answeredAt, routesTo } from '../../members/pinger.ts';
import { others, unsuspected } from '../../members/roster.ts';
import { leaseMs } from '../../members/suspicion.ts';
import type { View } from '../../members/view.ts';
import { isEligible } from '../eligibility.ts';

/**
 * The leader's side of the lease, for one term (E8, E15). No follower gives up on its leader within
 * {@link leaseMs} of hearing from it, so a leader that has stalled can keep its term if it reaches
 * them all in that time.
 */
export class Lease {
  readonly #view: View;
  /** When the stall that put this term in doubt ended, until a member has answered since. */
  #unconfirmedSince: number | null = null;
  /** When the term ends, unless every possible successor has answered since the last stall. */
  #expiresAt = Infinity;
  /** When the last long stall ended. */
  #wokeAt = -Infinity;

  constructor(view: View) {
    this.#view = view;
  }

  /** Whether the leader may act, because no stall has put its term in doubt. */
  get isConfirmed(): boolean {
    return this.#unconfirmedSince === null;
  }

  /** Call this before the leader sends anything, which would pass for a renewal. */
  stalled(gapMs: number): void {
    const view = this.#view;
    this.#unconfirmedSince = view.now;
    if (!isLongStall(view, gapMs)) return;

    // A leader that blocks for longer than it runs could renew its lease in each break, and never
    // get to serve a call. The gap includes the idle time before the task, up to half an interval.
    const blockedMs = gapMs - view.intervalMs / 2;
    const ranMs = view.now - blockedMs - this.#wokeAt;
    const ends =
      ranMs < blockedMs ? [view.now] : successorsOf(view).map((it) => endsAtFor(view, it));
    this.#expiresAt = Math.min(this.#expiresAt, ...ends);
    this.#wokeAt = view.now;
  }

  /** Returns whether the lease has expired, so that a successor may be about to take over. */
  pollExpiry(): boolean {
    const view = this.#view;
    if (this.#expiresAt === Infinity) return false;

    // Without a possible successor, stepping down would only restart the same work on this node.
    const successors = successorsOf(view);
    if (successors.length > 0 && isDue(view, this.#expiresAt)) return true;

    const isRenewed = successors.every((entry) => answeredAt(view, entry) >= this.#wokeAt);
    if (isRenewed) this.#expiresAt = Infinity;
    return false;
  }

  /** After a stall, restores leadership once a member replies or none is left to ask (E15). */
  pollConfirmation(): void {
    const view = this.#view;
    const since = this.#unconfirmedSince;
    if (since === null || isInGracePeriod(view)) return;

    const asked = unsuspected(view);
    const isAnswered = asked.some((entry) => answeredAt(view, entry) >= since);
    // With nobody to ask, wait for the messages that queued up during the stall. One of them may be
    // a successor's claim, and this node would act as the leader until it got that far.
    if (asked.length > 0 ? isAnswered : isDue(view, view.stall.drainedAt)) {
      this.#unconfirmedSince = null;
    }
  }
}

/** Whether a stall is long enough to endanger a lease. */
export function isLongStall(view: View, gapMs: number): boolean {
  return gapMs > view.options.detection.minLeaderSuspicionMs;
}

function successorsOf(view: View): Entry[] {
  return others(view).filter(isEligible);
}

/** When a follower may give up on this leader. After a miss, only an answered ping counts. */
function endsAtFor(view: View, follower: Entry): number {
  const reachedAt = routesTo(view, follower).map((link) =>
    link.missedAt > link.answeredAt ? link.answeredAt : link.sentAt,
  );
  return Math.max(...reachedAt) + leaseMs(view.options.detection);
}
