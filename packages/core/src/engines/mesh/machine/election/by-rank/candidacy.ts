import { isDue } from '../../context.ts';
import { MAX_TIMEOUT_MS } from '../../links/pings.ts';
import { pollSelfUpdate } from '../../members/gossip.ts';
import { answeredAt, pingNow } from '../../members/pinger.ts';
import { others, unsuspected } from '../../members/roster.ts';
import type { View } from '../../members/view.ts';
import {
  clearIneligible,
  type Ineligibility,
  isEligible,
  markIneligible,
  STEADY_MS,
} from '../eligibility.ts';

/**
 * How this node leaves the succession queue while it is too busy to claim (E8d), and how it returns
 * to the queue for any reason (E3c).
 */
export class Candidacy {
  readonly #view: View;
  readonly #ineligibility: Ineligibility;
  /** Whether the others expect this node to take over, although one of them could lead instead. */
  readonly #isAwaited: () => boolean;
  /** When this node's last stall ended, and whether it came soon after another. */
  #lastStall = { endedAt: -Infinity, isRepeat: false };
  #wasCandidate = true;
  /** When this node became a candidate again, or `null` once the others know that it has. */
  #returnedAt: number | null = null;

  constructor(view: View, ineligibility: Ineligibility, isAwaited: () => boolean) {
    this.#view = view;
    this.#ineligibility = ineligibility;
    this.#isAwaited = isAwaited;
  }

  /**
   * Whether some member may not know yet that this node is a candidate again (E3c).
   *
   * Members often return at the same instant, as when the database behind their stores recovers.
   * Each would find the others ineligible, and all would claim. So each announces its return and
   * then waits for replies, which the others' own returns and claims precede.
   */
  get isUnconfirmed(): boolean {
    return this.#returnedAt !== null;
  }

  stalled(gapMs: number): void {
    const view = this.#view;
    const isRepeat = view.now - gapMs < this.#lastStall.endedAt + STEADY_MS;
    this.#lastStall = { endedAt: view.now, isRepeat };

    // Each further stall restarts the wait. Under `highestId()`, this node would otherwise return
    // after a fixed time, and preempt the leader only to stall again.
    if (this.#ineligibility.has('busy'))
      markIneligible(view, this.#ineligibility, 'busy', STEADY_MS);
  }

  poll(): void {
    this.#pollBusy(this.#view);
    this.#pollReturn(this.#view);
  }

  /**
   * Each stall starts a grace period, in which this node can neither give up on its leader nor
   * claim. If it keeps stalling, the members behind it would wait for it forever, so it withdraws.
   *
   * It does so only once they are waiting. If two stalls were enough, two long tasks would delay a
   * later failover to this node, and members that had stalled together would all withdraw.
   */
  #pollBusy(view: View): void {
    const ineligibility = this.#ineligibility;
    const { endedAt, isRepeat } = this.#lastStall;
    const isHeldUp = isRepeat && view.graceSince === endedAt;
    if (!isHeldUp && !ineligibility.has('busy')) return;

    // An unsteady leader is better than none.
    if (!others(view).some(isEligible)) {
      clearIneligible(view, ineligibility, 'busy');
    } else if (isHeldUp && view.self.record.candidate && this.#isAwaited()) {
      markIneligible(view, ineligibility, 'busy', STEADY_MS);
    }
  }

  #pollReturn(view: View): void {
    const { candidate } = view.self.record;
    if (candidate && !this.#wasCandidate) this.#announceReturn(view);
    this.#wasCandidate = candidate;

    const since = this.#returnedAt;
    if (since === null) return;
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
