import type { TermEndReason } from '../../../../../base/reasons.ts';
import { wake } from '../../context.ts';
import { changeSelf, others } from '../../members/roster.ts';
import type { View } from '../../members/view.ts';
import type { CurrentClaim } from '../current-claim.ts';
import type { Ineligibility } from '../eligibility.ts';
import type { Transfer } from '../transfer.ts';
import { type AckFields, AckTracker } from './ack-tracker.ts';
import type { AckMessage, RequestVoteMessage } from './ballot-message.ts';
import type { Bootstrap } from './bootstrap.ts';
import type { DurableVoter } from './durable-voter.ts';
import type { Evidence } from './evidence.ts';
import type { FollowerRole } from './follower.ts';
import type { QuorumSettings } from './settings.ts';
import { VoterChanges } from './voter-changes.ts';
import type { VoterConfig, VoterLists } from './voter-config.ts';
import type { VoterMessages } from './voter-messages.ts';
import { reconfigure, type VoterState } from './voter-state.ts';
import type { ChangeDone, VotersChange } from './voting.ts';

/** Leader state from winning an election until stepping down. */
interface Term {
  readonly acks: AckTracker;
  readonly changes: VoterChanges;
  /** Whether a majority has acknowledged a heartbeat and the claim has been broadcast. */
  isAnnounced: boolean;
  heartbeatAt: number;
  /** When the leader steps down unless a majority replies (Q4). */
  endsAt: number;
}

interface LeaderParts {
  readonly view: View;
  readonly settings: QuorumSettings;
  readonly messages: VoterMessages;
  readonly current: CurrentClaim;
  readonly ineligibility: Ineligibility;
  readonly evidence: Evidence;
  readonly durable: DurableVoter;
  readonly bootstrap: Bootstrap;
  readonly offer: Transfer;
  /**
   * Starts a leadership transfer. Returns false if the target is ineligible or this node is not the
   * leader.
   */
  transfer(id: string): boolean;
  readonly asFollower: FollowerRole;
  /** Steps down, whether or not the term was announced. */
  endTerm(reason: TermEndReason): void;
}

/**
 * Sends heartbeats, holds the lease, and steps down without a responsive majority (Q4, Q6). See
 * Ongaro's dissertation, sections 6.2 and 6.4.1.
 */
export class LeaderRole {
  readonly #parts: LeaderParts;
  #term: Term | null = null;

  constructor(parts: LeaderParts) {
    this.#parts = parts;
  }

  /** Whether this node won its epoch and has not stepped down. */
  get isActive(): boolean {
    return this.#term !== null;
  }

  get isAnnounced(): boolean {
    return this.#term?.isAnnounced ?? false;
  }

  /** When the lease expires, or 0 without one. Starting a transfer releases the lease (Q10). */
  get validUntil(): number {
    return this.isAnnounced && this.#parts.offer.to === null ? Math.max(0, this.#leaseUntil) : 0;
  }

  /**
   * No other voter can win before this time. It is measured from when the heartbeat was sent (Q6).
   */
  get #leaseUntil(): number {
    return this.acknowledgedAt + this.#parts.settings.leaseMs;
  }

  /**
   * The send time of the latest heartbeat acknowledged by a majority, or `-Infinity` if there is
   * none since the term began or this node stalled.
   */
  get acknowledgedAt(): number {
    const { config } = this.#parts.durable;
    const sentAt = config && this.#term?.acks.majoritySentAt(config);
    return sentAt ?? -Infinity;
  }

  /** A leader votes only for the target of its transfer (Q4). */
  leaseDenial({ candidate }: RequestVoteMessage): 'sticky' | null {
    return candidate.instance === this.#parts.offer.to ? null : 'sticky';
  }

  begin(): void {
    const { view, settings } = this.#parts;
    const { now } = view;
    const acks = new AckTracker(settings.leaseMs);
    const changes = new VoterChanges({
      ...this.#parts,
      acks,
      reconfigure: (lists) => this.#reconfigure(lists),
    });

    const endsAt = now + settings.stickyMs;
    this.#term = { acks, changes, isAnnounced: false, heartbeatAt: now, endsAt };
    // A transfer still pending from an earlier term has evidently failed.
    this.#parts.offer.end(false);
  }

  /** Sends the next heartbeat immediately. */
  expedite(): void {
    const { view } = this.#parts;
    if (this.#term) this.#term.heartbeatAt = view.now;
    wake(view);
  }

  /**
   * After a stall, only fresh acknowledgments prove that no other leader was elected. The term
   * continues for one lease duration while waiting for them (E8, Q6).
   */
  invalidateLease(): void {
    if (!this.#term?.isAnnounced) return;
    const { view, settings } = this.#parts;
    this.#term.acks.countFrom(view.now);
    this.#term.endsAt = view.now + settings.leaseMs;
    this.expedite();
  }

  end(isHandedOver: boolean): void {
    this.#term?.changes.end();
    this.#term = null;
    // After a handover, the next claim decides whether the transfer succeeded.
    if (!isHandedOver) this.#parts.offer.end(false);
  }

  changeVoters(change: VotersChange, done: ChangeDone): void {
    if (this.#term?.isAnnounced) this.#term.changes.enqueue(change, done);
    else done('not-leader');
  }

  acknowledged(ack: AckMessage): void {
    const { durable } = this.#parts;
    const term = this.#term;
    if (!term || ack.epoch !== durable.reached) return;
    if (!this.#recipients(term).includes(ack.voter.id)) return;
    this.#recordAck(ack, term);
  }

  poll(now: number): void {
    const { durable, view, offer, settings } = this.#parts;
    if (offer.poll() && this.#term) {
      // The failed transfer released the lease, so this node needs a new election (Q10).
      this.#parts.endTerm('lease-expired');
      this.#parts.asFollower.open();
    }

    const { voterState, config } = durable;
    const term = this.#term;
    if (!term || !voterState || !config) return;

    // Without the pause, the heartbeats might have been acknowledged in time.
    const hasPaused = view.stall.gapMs > settings.leaseMs / 2;
    const isEnding = now + settings.heartbeatMs >= term.endsAt;
    if (hasPaused && isEnding && Number.isFinite(this.acknowledgedAt)) this.invalidateLease();

    if (now >= term.heartbeatAt && !voterState.isStoring) {
      this.#sendHeartbeat(voterState, config, term);
    }
    if (!term.isAnnounced && this.#leaseUntil > now) this.#announce(voterState, term);

    if (now >= term.endsAt) {
      this.#parts.endTerm('quorum-lost');
      return;
    }

    if (term.isAnnounced) term.changes.poll(voterState, config, offer.to !== null);
    this.#handOverIfUnfit(term);
    if (!voterState.isStoring) wake(view, term.heartbeatAt);
    wake(view, term.endsAt);
  }

  /** Returns the ids of the voters and the learner, if any. */
  #recipients({ changes }: Term): readonly string[] {
    const ids = (this.#parts.durable.config?.voters ?? []).map(({ id }) => id);
    return changes.learner === null ? ids : [...ids, changes.learner];
  }

  #sendHeartbeat({ self, record }: VoterState, config: VoterConfig, term: Term): void {
    const { view, messages, settings } = this.#parts;
    const { now } = view;
    const { epoch, group } = record;
    term.heartbeatAt = now + settings.heartbeatMs;

    const round = term.acks.send(now);
    const written = { configEpoch: config.epoch, configVersion: config.version };
    this.#recordAck({ voter: self, round, ...written, evidence: '' }, term);

    for (const id of this.#recipients(term)) {
      const news = term.acks.holds(id, config) ? null : config;
      messages.sendTo(id, { type: 'heartbeat', group, epoch, leader: self, round, config: news });
    }
  }

  #recordAck(ack: AckFields, term: Term): void {
    term.acks.record(ack, this.#parts.view.now);
    term.endsAt = Math.max(term.endsAt, this.#leaseUntil);
  }

  /** Starts the term publicly, once a majority has acknowledged a heartbeat. */
  #announce(voterState: VoterState, term: Term): void {
    term.isAnnounced = true;
    term.endsAt = this.#leaseUntil;
    const { current, view } = this.#parts;
    const { epoch } = voterState.record;
    // This node may have yielded this very epoch to refute a forged claim (E3).
    if (view.self.record.yielded >= epoch) changeSelf(view, { yielded: epoch - 1 });
    current.claim(epoch, 'elected');
    this.#parts.bootstrap.broadcast();
  }

  /**
   * An unwilling or stalling leader hands over to a responsive candidate that has caught up (Q3,
   * Q13).
   */
  #handOverIfUnfit({ acks, isAnnounced }: Term): void {
    const { ineligibility, view, evidence, offer, transfer } = this.#parts;
    const shouldHandOver = ineligibility.has('unwilling') || ineligibility.has('stalled');
    if (!shouldHandOver || !isAnnounced || offer.to !== null) return;
    const own = evidence.read();
    for (const { record } of others(view)) {
      const answer = acks.of(record.id);
      if (!answer || !acks.isRecent(answer, view.now)) continue;
      if (evidence.compare(answer.evidence, own) >= 0 && transfer(record.id)) return;
    }
  }

  #reconfigure(lists: VoterLists): void {
    this.#parts.durable.step((voterState) => reconfigure(voterState, lists));
    this.expedite();
    this.#parts.bootstrap.broadcast();
  }
}
