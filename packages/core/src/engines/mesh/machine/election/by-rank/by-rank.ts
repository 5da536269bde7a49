import type { Tiebreak } from '../../../../../base/member.ts';
import type { LeaveReason, TermEndReason } from '../../../../../base/reasons.ts';
import { emit, isDue, isPlausible, violation, wake } from '../../context.ts';
import type { Link } from '../../links/links.ts';
import { isInGracePeriod } from '../../members/detector.ts';
import { type Entry, isAlly, isSuspect } from '../../members/entry.ts';
import { answeredAt, pingNow } from '../../members/pinger.ts';
import { changeSelf, others, recordOf, unsuspected } from '../../members/roster.ts';
import { broadcast, post } from '../../members/router.ts';
import { claimHashOf, epochOf, observeEpoch, type View } from '../../members/view.ts';
import { asMessage, MAX_FENCE_BACKOFF_MS } from '../../wire/message.ts';
import { type ClaimReason, type MemberRecord, WEIGHTLESS } from '../../wire/record.ts';
import { isYielded } from '../current-claim.ts';
import { Election, type ElectionMessage } from '../election.ts';
import { clearExpired, isEligible, markIneligible, STEADY_MS } from '../eligibility.ts';
import { compareInQueue, type Strategy } from '../strategy.ts';
import { compareWeights, isForeign, isReturning, losesWithoutLeader, weightOf } from './sides.ts';

/** Creates a rank-based election that orders candidates by `strategy`. */
export const byRank = (strategy: Strategy) => (view: View) => new RankElection(view, strategy);

/**
 * Elects without voting. All members rank the candidates identically, the first candidate claims
 * vacant leadership, and the higher epoch wins. Each side of a partition elects its own leader.
 */
class RankElection extends Election {
  readonly #strategy: Strategy;
  /** When the stall that put this node's leadership in doubt ended (E15). */
  #unconfirmedSince: number | null = null;
  /** Another member whose claim competes with this leader's (E6). */
  #rival: MemberRecord | null = null;
  /** The end of the current batch of roster changes, or `null` if none is pending. */
  #batchUntil: number | null = null;
  /** When a fence last rejected this leader, and the backoff before jitter. */
  #fencedAt = -Infinity;
  #backoffMs = 0;
  /** The tiebreaker's last result, and when this leader next refreshes its weight. */
  #reading: Tiebreak | null = null;
  #weighAt = 0;
  /** When this leader claims a higher epoch, once it has decided to. */
  #outbid: { at: number } | null = null;

  constructor(view: View, strategy: Strategy) {
    super(view, TRANSFER_MS);
    this.#strategy = strategy;
  }

  /**
   * Estimates a lease: members normally keep a leader for `minLeaderSuspicionMs` after answering
   * it.
   */
  validUntil(now: number): number {
    const { view } = this;
    if (!this.isInTerm || this.#unconfirmedSince !== null) return 0;
    const answers = others(view).map((entry) => answeredAt(view, entry));
    const since = answers.length > 0 ? Math.max(0, ...answers) : now;
    return since + view.options.detection.minLeaderSuspicionMs;
  }

  /**
   * Backs off this whole side. Otherwise two partitions that share a fence would keep deposing each
   * other (X4).
   */
  fenced(epoch: number): void {
    const { now, options } = this.view;
    const isFirst = now > this.#fencedAt + BACKOFF_RESET_MS;
    this.#fencedAt = now;
    this.#backoffMs = isFirst ? BACKOFF_MS : Math.min(2 * this.#backoffMs, MAX_FENCE_BACKOFF_MS);
    const backoffMs = Math.ceil(this.#backoffMs * (0.5 + options.random() / 2));
    broadcast(this.view, { type: 'fenced', epoch, backoffMs });
    this.#backOff(epoch, backoffMs);
  }

  requestConfirmation(): void {
    pingNow(this.view);
  }

  /**
   * Requires replies from a majority. Suspects count toward the total, so a minority leader fails.
   */
  isConfirmed(since: number): boolean {
    const answered = others(this.view).filter((entry) => answeredAt(this.view, entry) >= since);
    return 2 * (answered.length + 1) > this.view.alive.size;
  }

  /** Steps down if the stall was long enough for an eligible member to have taken over (E8). */
  stalled(gapMs: number): void {
    const { view, ineligibility, isInTerm } = this;
    if (isInTerm) this.#unconfirmedSince = view.now;
    if (gapMs <= view.options.detection.minLeaderSuspicionMs || !others(view).some(isEligible))
      return;
    if (isInTerm || ineligibility.has('stalled'))
      markIneligible(view, ineligibility, 'stalled', STEADY_MS);
    this.relinquish('stalled');
  }

  override rosterChanged(change: LeaveReason | 'update'): void {
    super.rosterChanged(change);
    // Skip batching when the leader is known to have left or stepped down.
    this.#batch(isYielded(this.view) || change === 'leave' || change === 'gone' ? 0 : BATCH_MS);
  }

  poll(): void {
    if (this.current.poll()) this.#batch();
    this.#pollConfirmation(this.view);
    clearExpired(this.view, this.ineligibility);
    this.#pollWeight(this.view);
    this.#pollLead(this.view);
    this.offer.poll();
  }

  receive(message: ElectionMessage, { id, instance }: MemberRecord, { peer }: Link): void {
    const { view } = this;
    const isLeader = instance === view.claim?.instance;
    if (message.type === 'ballot')
      violation(view, peer, 'E12', 'received a voter message in a rank-based election');
    else if (message.type === 'transfer') {
      // A node that just resumed may not be eligible yet. The leader repeats an offer that still
      // stands.
      if (isLeader && message.epoch === epochOf(view) && this.#mayLead) this.#claim('transferred');
    } else if (isLeader && isPlausible(view, message.epoch)) {
      this.#backOff(message.epoch, message.backoffMs);
    } else
      violation(
        view,
        peer,
        'X2',
        `${id} sent an invalid fence rejection for epoch ${message.epoch}`,
      );
  }

  protected rival(record: MemberRecord): void {
    const { view, current } = this;
    if (this.isInTerm) {
      this.#rival = record;
      wake(view);
    } else if (current.leader) {
      // Forward the claim: the leader must move to a higher epoch, but may never meet the rival.
      post(view, current.leader.instance, asMessage(record));
    } else if (record.yielded >= epochOf(view) && record.instance > (view.claim?.instance ?? '')) {
      // Break ties between ended claims deterministically, or members would correct each other
      // forever.
      current.enter(record, 'vacated');
    }
  }

  protected override adopt(claim: MemberRecord): void {
    const { view } = this;
    const { leader } = this.current;
    // If the old leader is a suspect, the claim may be an ordinary failover.
    const isLed = leader && !isSuspect(leader);
    const isMerge = isForeign(view, claim) && (isLed || losesWithoutLeader(view, claim));
    const isHeavier = () => isLed && isMerge && this.#outweighs(leader.record, claim);
    // Recount before winning, because this leader may have lost allies since the last count.
    if (this.isInTerm && isHeavier()) this.#weigh(view);
    if (isHeavier()) {
      // This side keeps its leader, which claims an epoch above both.
      observeEpoch(view, claim.claimed);
      return this.rival(claim);
    }
    const isTransferred = this.offer.to === claim.instance;
    // A member that learned of the vacancy before the successor would start a needless election.
    if (isTransferred || (isMerge && this.isInTerm)) broadcast(view, asMessage(claim));
    this.#endTerm(isTransferred ? 'transferred' : 'higher-epoch');
    // A member that has yielded does not preempt, so it cannot overturn the merge (E18).
    const mustYield = isMerge && this.#strategy.preempts && (this.tiebreaker || isReturning(view));
    if (isTransferred || mustYield) changeSelf(view, { yielded: epochOf(view) });
    super.adopt(claim, isMerge ? 'merged' : isLed ? claim.reason : 'elected');
    this.#batch();
  }

  protected relinquish(reason: TermEndReason): void {
    if (!this.isInTerm) return;
    this.#endTerm(reason);
    this.current.relinquish(reason);
    this.#batch();
  }

  /** Refreshes the leader's weight. The reading is frozen during a merge, or it could count both sides. */
  #pollWeight(view: View): void {
    if (!this.isInTerm || view.now < this.#weighAt) return;
    this.#weighAt = view.now + view.intervalMs;
    if (unsuspected(view).every(isAlly)) this.#read();
    this.#weigh(view);
  }

  #weigh(view: View): void {
    const weight = weightOf(view, this.#reading, this.deviceOf);
    if (compareWeights(weight, view.self.record) !== 0) changeSelf(view, weight);
  }

  #read(): void {
    this.#reading = this.tiebreaker?.() ?? null;
  }

  #outweighs(a: MemberRecord, b: MemberRecord): boolean {
    if (a.sideSize === 0) return false;
    return (
      b.status !== 'alive' || (compareWeights(a, b) || compareInQueue(a, b, this.#strategy)) < 0
    );
  }

  /** Claims vacant leadership if this node is the first candidate in line (E3). */
  #pollLead(view: View): void {
    const { leader, awaitedUntil } = this.current;
    const own = view.self.record;
    if (this.isInTerm && this.#unconfirmedSince === null) this.#pollOutbid(view);
    if (!isDue(view, this.#batchUntil ?? view.now)) return;
    this.#batchUntil = null;
    if (this.isInTerm || !this.#mayLead || (leader && !this.#preempts(own, leader.record))) return;
    const isBefore = (other: Entry) => compareInQueue(other.record, own, this.#strategy) < 0;
    if (others(view).filter(isEligible).some(isBefore)) return;
    if (view.succession.epoch === epochOf(view) && !isDue(view, view.succession.until)) return;
    if (leader || isDue(view, awaitedUntil)) this.#claim(leader ? 'preempted' : 'elected');
  }

  #pollOutbid(view: View): void {
    if (this.#isContested) this.#outbid ??= this.#planOutbid(view);
    if (!this.#outbid || !isDue(view, this.#outbid.at)) return;
    const { reason } = view.self.record;
    this.#claim(reason === 'preempted' ? 'elected' : reason);
  }

  /** A new term interrupts running calls. In a merge this side's members stay loyal, so it can wait (E21). */
  #planOutbid(view: View): { at: number } {
    if (!this.beforeOutbid || !this.#rival || !isForeign(view, this.#rival))
      return { at: view.now };
    const outbid = { at: view.now + MAX_MERGE_DRAIN_MS };
    this.beforeOutbid(() => {
      outbid.at = view.now;
      wake(view);
    });
    return outbid;
  }

  get #mayLead(): boolean {
    return this.view.isSettled && this.ineligibility.size === 0 && !isInGracePeriod(this.view);
  }

  /**
   * Whether this leader needs a higher epoch because members may follow a rival claim (E6) or one
   * forged in its name. Of two live leaders, only the heavier one claims again.
   */
  get #isContested(): boolean {
    const { view } = this;
    if (view.epochSeen > epochOf(view)) return true;
    if (!this.#rival) return false;
    // A rival that duplicates a member's id is not in the roster.
    const rival = recordOf(view, this.#rival.instance) ?? this.#rival;
    const hasEnded = rival.status !== 'alive' || rival.yielded >= epochOf(view);
    return hasEnded || this.#outweighs(view.self.record, rival);
  }

  /** Whether this node preempts a live leader. Transferred leadership is never preempted (E7). */
  #preempts(own: MemberRecord, leader: MemberRecord): boolean | undefined {
    const isOpen = own.yielded === 0 && leader.reason !== 'transferred';
    return isOpen && this.#strategy.preempts && this.#strategy.compare(own, leader) < 0;
  }

  #claim(reason: ClaimReason): void {
    const { view, isInTerm } = this;
    const succeeds = isInTerm || reason === 'elected' ? 0 : claimHashOf(view);
    if (!isInTerm) this.#read();
    this.#endTerm('higher-epoch');
    // Stepping down before anyone has joined must not rank a host behind its future guests (E16).
    const hasMetOthers = [...view.known.keys()].some((instance) => instance !== view.self.instance);
    const yielded = hasMetOthers ? view.self.record.yielded : 0;
    const weight = weightOf(view, this.#reading, this.deviceOf);
    this.current.claim(view.epochSeen + 1, reason, { succeeds, yielded, ...weight });
  }

  #endTerm(reason: TermEndReason): void {
    if (!this.isInTerm) return;
    this.#unconfirmedSince = null;
    this.#rival = null;
    this.#outbid = null;
    changeSelf(this.view, WEIGHTLESS);
    emit(this.view, { type: 'termend', epoch: epochOf(this.view), reason });
    this.offer.end(reason === 'transferred');
  }

  /** After a stall, restores leadership once a member replies or none is left to ask (E15). */
  #pollConfirmation(view: View): void {
    const since = this.#unconfirmedSince;
    if (since === null || isInGracePeriod(view)) return;
    const asked = unsuspected(view);
    const isAnswered = asked.some((entry) => answeredAt(view, entry) >= since);
    // A claim that arrived during the stall may still be queued.
    if (asked.length > 0 ? isAnswered : isDue(view, view.stall.drainedAt))
      this.#unconfirmedSince = null;
  }

  #backOff(epoch: number, backoffMs: number): void {
    observeEpoch(this.view, epoch);
    markIneligible(this.view, this.ineligibility, 'yielding', backoffMs);
    this.relinquish('fenced');
  }

  /** Delays the election so that further roster changes are considered together (E7). */
  #batch(delayMs = BATCH_MS): void {
    this.#batchUntil = Math.min(this.#batchUntil ?? Infinity, this.view.now + delayMs);
    wake(this.view, this.#batchUntil);
  }
}

/** Roster changes within this window trigger a single election (E7). */
const BATCH_MS = 100;
/** Both sides keep their leaders while calls drain, so the wait is short. */
const MAX_MERGE_DRAIN_MS = 2000;
/** Timeout for the target of a transfer to take over. */
const TRANSFER_MS = 5000;
/**
 * Backoff after the first fence rejection. It doubles with each repeat, and jitter removes up to
 * half (X4).
 */
const BACKOFF_MS = 10_000;
/** The backoff resets after this long without a rejection. */
const BACKOFF_RESET_MS = 10 * 60_000;
