import type { Member } from '../base/member.ts';
import type { HandoverReason } from '../base/reasons.ts';
import type { Engine, EngineEvent } from './engine.ts';
import type { Proposal } from './feature.ts';
import type { Features } from './features.ts';
import type { InspectedHandover } from './inspection.ts';
import type { Leadership } from './leadership.ts';

/** Receives each decision of the policy. */
export type HandoverListener = (handover: Omit<InspectedHandover, 'at'>) => void;

/** This node's handovers to one member, since it last had nothing to propose. */
interface Attempts {
  readonly count: number;
  readonly hasFailed: boolean;
}

/**
 * The only code that transfers leadership automatically (A1).
 *
 * Features propose targets, and any feature can veto one. A handover therefore repairs something
 * without breaking anything else, and leadership comes to rest. That argument fails where a leader
 * cannot see a problem of the target, such as its stuck work, so repeated handovers also back off.
 */
export class HandoverPolicy {
  readonly #engine: Engine;
  readonly #leadership: Leadership;
  readonly #features: Features;
  readonly #record: HandoverListener;
  /** By the target's instance. */
  readonly #attempts = new Map<string, Attempts>();
  /** The reasons whose veto has been recorded in this term. */
  readonly #vetoed = new Set<HandoverReason>();
  /** When the term or the latest attempt began, whichever is later. */
  #backoffFrom = 0;
  #isScheduled = false;
  #isTransferring = false;
  #cancelTimer: (() => void) | undefined;

  constructor(
    engine: Engine,
    leadership: Leadership,
    features: Features,
    record: HandoverListener,
  ) {
    this.#engine = engine;
    this.#leadership = leadership;
    this.#features = features;
    this.#record = record;
  }

  onEvent(event: EngineEvent): void {
    if (event.type === 'message') return;
    if (event.type === 'termstart') {
      // Counting from the previous attempt alone would let leadership race around a ring of members
      // whose backoffs all expired while they followed.
      this.#backoffFrom = this.#engine.host.now();
      this.#vetoed.clear();
    }
    // If leadership returns because the target closed or went to sleep, it has not bounced.
    if (event.type === 'memberleave' || event.type === 'membersuspect')
      this.#attempts.delete(event.member.instance);
    this.review();
  }

  /** Asks the features again. Changes in one task are coalesced, so none sees a half-updated state. */
  review(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    queueMicrotask(() => {
      this.#isScheduled = false;
      this.#decide();
    });
  }

  isViable(member: Member, reason: HandoverReason): boolean {
    const hasFailed = this.#attempts.get(member.instance)?.hasFailed;
    return !hasFailed && this.#canLead(member) && this.#features.canMoveTo(member, reason);
  }

  #decide(): void {
    this.#cancelTimer?.();
    // `isSelf` is also false while the term is unconfirmed or being handed over. Both end in a review.
    if (this.#isTransferring || !this.#leadership.isSelf) return;
    const proposals = this.#features.proposals();
    if (proposals.length === 0) return this.#attempts.clear();
    const { host } = this.#engine;
    const now = host.now();
    const dueAt = this.#backoffFrom + this.#backoffMs;
    // No event announces that a blocked tab has started to respond again.
    let wakeAt = now + RECHECK_MS;
    for (const proposal of proposals) {
      const target = this.#chooseTarget(proposal);
      if (target && now >= dueAt) return void this.#transfer(target, proposal.reason);
      wakeAt = Math.min(wakeAt, target ? dueAt : (proposal.reviewAt ?? Infinity));
    }
    this.#cancelTimer = host.timer(() => this.#decide(), Math.max(0, wakeAt - now));
  }

  #chooseTarget({ reason, targets }: Proposal): Member | undefined {
    const able = targets.filter((member) => this.#canLead(member));
    const allowed = able.filter((member) => this.#features.canMoveTo(member, reason));
    if (able[0] && allowed.length === 0 && !this.#vetoed.has(reason)) {
      this.#vetoed.add(reason);
      this.#record({ reason, target: able[0].id, outcome: 'vetoed', error: null });
    }
    // The sort is stable, so the feature's order decides among members that were tried equally often.
    return allowed.sort((a, b) => this.#countOf(a) - this.#countOf(b))[0];
  }

  async #transfer(target: Member, reason: HandoverReason): Promise<void> {
    const { id, instance } = target;
    const count = this.#countOf(target) + 1;
    this.#attempts.set(instance, { count, hasFailed: false });
    this.#backoffFrom = this.#engine.host.now();
    this.#isTransferring = true;
    try {
      await this.#leadership.transferAndWait(id);
      this.#record({ reason, target: id, outcome: 'succeeded', error: null });
    } catch (error) {
      // A target that has left in the meantime must not be remembered forever.
      if (this.#attempts.has(instance)) this.#attempts.set(instance, { count, hasFailed: true });
      this.#record({ reason, target: id, outcome: 'failed', error: (error as Error).message });
    }
    this.#isTransferring = false;
    this.review();
  }

  get #backoffMs(): number {
    let attempts = 0;
    for (const { count } of this.#attempts.values()) attempts += count;
    return attempts && Math.min(BACKOFF_MS * 2 ** (attempts - 1), MAX_BACKOFF_MS);
  }

  #countOf({ instance }: Member): number {
    return this.#attempts.get(instance)?.count ?? 0;
  }

  #canLead({ id, link, candidate }: Member): boolean {
    return link !== 'self' && candidate && this.#engine.responseTimeoutMs(id) > 0;
  }
}

/** As long as a transfer takes to time out, so that the second target is tried without a pause. */
const BACKOFF_MS = 5000;
const MAX_BACKOFF_MS = 600_000;
const RECHECK_MS = 5000;
