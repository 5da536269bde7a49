import type { Context } from '../../context.ts';
import type { RequestVoteMessage } from './ballot-message.ts';
import type { QuorumSettings } from './settings.ts';

/**
 * This node while it follows: after it has heard a leader it votes for no other for a while (Q4, Q6), and does
 * not stand itself for a little longer (Q5).
 */
export class FollowerRole {
  readonly #context: Context;
  readonly #settings: QuorumSettings;
  /** Since it has heard a leader, this voter has refused a candidate that knows less than it does (Q3). */
  hasNewerEvidence = false;
  #leader: string | null = null;
  #stickyUntil = -Infinity;
  /** From when on the voter that ranks first may stand. */
  #openAt = -Infinity;
  /** Which part of the random delay this voter waits. */
  #jitter: number;
  #failures = 0;

  constructor(context: Context, settings: QuorumSettings) {
    this.#context = context;
    this.#settings = settings;
    this.#jitter = context.options.random();
  }

  /** Instance of the leader that was heard last; `null` once that leader has given its lease up. */
  get leader(): string | null {
    return this.#leader;
  }

  /** `null`: after a restart this voter may have forgotten that it has just heard a leader (Q6). */
  renewLease(leader: string | null): void {
    const { stickyMs, electionTimeoutMs } = this.#settings;
    this.#leader = leader;
    this.#stickyUntil = this.#context.now + stickyMs;
    this.open(electionTimeoutMs[0]);
    this.#failures = 0;
    this.hasNewerEvidence = false;
  }

  /** A leader has given its lease up itself: nobody needs to wait for its end. */
  released(leader: string): void {
    if (leader !== this.#leader) return;
    this.#leader = null;
    this.#stickyUntil = -Infinity;
    this.open();
  }

  /** The leader has very probably crashed: this voter waits only for as long as it has promised (M17). */
  expedite(): void {
    this.#openAt = Math.min(this.#openAt, Math.max(this.#context.now, this.#stickyUntil));
  }

  /** The voter that ranks first may stand after `delayMs`, as there is no leader. */
  open(delayMs = 0): void {
    this.#openAt = this.#context.now + delayMs;
  }

  /** A candidacy of this voter came to nothing. */
  failed(): void {
    this.#failures += 1;
    this.#jitter = this.#context.options.random();
    this.open();
  }

  /** When this voter stands if `rank` others come before it. */
  campaignsAt(rank: number, isThrottled: boolean): number {
    const { electionTimeoutMs, rankStepMs, backoffFactor, maxBackoffMs } = this.#settings;
    const [shortest, longest] = electionTimeoutMs;
    const stepMs = isThrottled ? Math.max(rankStepMs, RANK_STEP_THROTTLED_MS) : rankStepMs;
    const randomMs = Math.min((longest - shortest) * backoffFactor ** this.#failures, maxBackoffMs);
    return this.#openAt + rank * stepMs + this.#jitter * randomMs;
  }

  /** Why this voter, which has reached the epoch `reached`, votes for no such candidate now. */
  leaseDenial(
    { candidate, permit }: RequestVoteMessage,
    reached: number,
  ): 'sticky' | 'silent' | null {
    const { now } = this.#context;
    const isPermitted = permit?.epoch === reached && permit.instance === this.#leader;
    if (isPermitted || candidate.instance === this.#leader || now >= this.#stickyUntil) return null;
    return this.#leader === null ? 'silent' : 'sticky';
  }
}

/** The rank step where timers fire only once a second: two voters must not stand at the same tick. */
const RANK_STEP_THROTTLED_MS = 1200;
