import { isDue } from '../../context.ts';
import { MAX_TIMEOUT_MS } from '../../links/pings.ts';
import { isInGracePeriod } from '../../members/detector.ts';
import { isAccused } from '../../members/entry.ts';
import { pollSelfUpdate } from '../../members/gossip.ts';
import { answeredAt, pingNow } from '../../members/pinger.ts';
import { others, unsuspected } from '../../members/roster.ts';
import type { View } from '../../members/view.ts';
import type { CurrentClaim } from '../current-claim.ts';
import {
  clearIneligible,
  hasSubstitute,
  type Ineligibility,
  isEligible,
  markIneligible,
  STEADY_MS,
} from '../eligibility.ts';

interface CandidacyParts {
  readonly view: View;
  readonly current: CurrentClaim;
  readonly ineligibility: Ineligibility;
  /** Whether the others expect this node to take over, although one of them could lead instead. */
  isAwaited(): boolean;
  /** Whether a working leader would hand over to this node, because it ranks higher (J2e). */
  wouldPreempt(): boolean;
}

/**
 * How this node leaves the succession queue while it is too busy to claim (E8d), and how it returns
 * to the queue for any reason (E3c).
 */
export class Candidacy {
  readonly #parts: CandidacyParts;
  /**
   * When this node's last stall ended, how many it has had in a row without a steady run, and
   * whether an offer of leadership arrived during the last one.
   */
  #stalls = { endedAt: -Infinity, count: 0, hasMissedOffer: false };
  /** Whether this node has stalled repeatedly, and is still in its grace period (M9). */
  #isHeldUp = false;
  #wasCandidate = true;
  /** When this node became a candidate again, or `null` once the others know that it has. */
  #returnedAt: number | null = null;

  constructor(parts: CandidacyParts) {
    this.#parts = parts;
  }

  /**
   * Whether some member may not know yet that this node is a candidate again (E3c).
   *
   * Members often return at the same instant, as when the database behind their stores recovers.
   * Each would find the others ineligible, and all would claim. So each announces its return, and
   * waits for the others to answer a ping. Links are ordered, so by then it has also received any
   * return or claim of theirs that came first.
   */
  get isUnconfirmed(): boolean {
    return this.#returnedAt !== null;
  }

  stalled(gapMs: number): void {
    const { view, ineligibility } = this.#parts;

    // Only the time before this stall began was steady, however long the stall itself has lasted.
    const isRepeat = view.now - gapMs < this.#stalls.endedAt + STEADY_MS;
    const count = isRepeat ? this.#stalls.count + 1 : 1;
    this.#stalls = { endedAt: view.now, count, hasMissedOffer: false };
    this.#isHeldUp = isRepeat;

    // Each further stall restarts the wait. Under `highestId()`, this node would otherwise return
    // after a fixed time, and preempt the leader only to stall again.
    if (ineligibility.has('busy')) markIneligible(view, ineligibility, 'busy', STEADY_MS);
  }

  /** Notes an offer of leadership that was queued during a stall, and may have expired. */
  noteMissedOffer(): void {
    this.#stalls.hasMissedOffer = true;
  }

  /**
   * Rejoins the queue if the leader repeats a missed offer. That leader has stopped the job, and
   * nobody would run it until the transfer timed out (E8e).
   */
  rejoinForRepeatedOffer(): void {
    const { view, ineligibility } = this.#parts;
    const { hasMissedOffer, count } = this.#stalls;
    const isLikelyToStallAgain = count > STARTUP_STALLS;
    if (hasMissedOffer && !isLikelyToStallAgain) clearIneligible(view, ineligibility, 'busy');
  }

  poll(): void {
    this.#pollBusy(this.#parts.view);
    this.#pollReturn(this.#parts.view);
  }

  /**
   * Each stall starts a grace period, in which this node can neither give up on its leader nor
   * claim. If it keeps stalling, the members behind it would wait for it forever, so it withdraws.
   *
   * It does so only once they are waiting. If two stalls were enough, two long tasks would delay a
   * later failover to this node, and members that had stalled together would all withdraw. It also
   * withdraws if it would preempt, or the leader would stop its job for one offer after another.
   */
  #pollBusy(view: View): void {
    const { ineligibility, current, isAwaited, wouldPreempt } = this.#parts;
    if (!isInGracePeriod(view)) this.#isHeldUp = false;
    if (!this.#isHeldUp && !ineligibility.has('busy')) return;

    // An unsteady leader is better than none, and better than one that would not run the job.
    const isLed = current.leader !== undefined && !isAccused(current.leader);
    const isDispensable = isLed ? hasSubstitute(view) : others(view).some(isEligible);
    if (!isDispensable) {
      clearIneligible(view, ineligibility, 'busy');
    } else if (this.#isHeldUp && view.self.record.candidate && (isAwaited() || wouldPreempt())) {
      markIneligible(view, ineligibility, 'busy', STEADY_MS);
    }
  }

  #pollReturn(view: View): void {
    const { candidate } = view.self.record;
    if (candidate && !this.#wasCandidate) this.#announceReturn(view);
    this.#wasCandidate = candidate;

    const since = this.#returnedAt;
    if (since === null) return;
    // One reply is not enough: the member with the slowest link may be the one that goes first.
    const isAnswered = unsuspected(view).every((entry) => answeredAt(view, entry) >= since);
    if (isAnswered || isDue(view, since + MAX_TIMEOUT_MS)) this.#returnedAt = null;
  }

  #announceReturn(view: View): void {
    this.#returnedAt = view.now;
    // The record has to leave before the pings, or a reply would not prove that it has arrived.
    pollSelfUpdate(view);
    pingNow(view);
  }
}

/** A healthy page can have this many long tasks in a row while it starts. */
const STARTUP_STALLS = 2;
