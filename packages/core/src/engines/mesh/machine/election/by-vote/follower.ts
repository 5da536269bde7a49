import type { Context } from '../../context.ts';
import type { RequestVoteMessage } from './ballot-message.ts';
import type { QuorumSettings } from './settings.ts';

/**
 * Tracks the leader's lease and the election timeout. After a heartbeat, a follower denies votes to
 * other candidates for `stickyMs` (Q4, Q6; Ongaro's dissertation, section 4.2.3). Unlike in Raft,
 * timeouts are staggered by rank as well as randomized (Q5).
 */
export class FollowerRole {
  readonly #context: Context;
  readonly #settings: QuorumSettings;
  /**
   * Whether this voter has denied a candidate with older evidence since the last heartbeat (Q3).
   */
  hasNewerEvidence = false;
  #leader: string | null = null;
  #stickyUntil = -Infinity;
  /** The earliest time at which the top-ranked voter may campaign. */
  #openAt = -Infinity;
  /** The fraction of the random delay that this voter waits. */
  #jitter: number;
  #failures = 0;

  constructor(context: Context, settings: QuorumSettings) {
    this.#context = context;
    this.#settings = settings;
    this.#jitter = context.options.random();
  }

  /** The instance that sent the last heartbeat, or `null` once it has released its lease. */
  get leader(): string | null {
    return this.#leader;
  }

  /**
   * Restarts the lease and election timeout. `leader` is `null` if unknown, as after a restart
   * (Q6).
   */
  renewLease(leader: string | null): void {
    const { stickyMs, electionTimeoutMs } = this.#settings;
    this.#leader = leader;
    this.#stickyUntil = this.#context.now + stickyMs;
    this.open(electionTimeoutMs[0]);
    this.#failures = 0;
    this.hasNewerEvidence = false;
  }

  /** Ends the lease early because its holder released it. */
  released(leader: string): void {
    if (leader !== this.#leader) return;
    this.#leader = null;
    this.#stickyUntil = -Infinity;
    this.open();
  }

  /**
   * Shortens the election timeout to the end of the lease, because the leader has probably crashed
   * (M17).
   */
  expedite(): void {
    this.#openAt = Math.min(this.#openAt, Math.max(this.#context.now, this.#stickyUntil));
  }

  /** Allows the top-ranked voter to campaign after `delayMs`. */
  open(delayMs = 0): void {
    this.#openAt = this.#context.now + delayMs;
  }

  /** Like `open()`, but never shortens the wait, which would cut into a promised lease (Q6). */
  defer(delayMs: number): void {
    this.#openAt = Math.max(this.#openAt, this.#context.now + delayMs);
  }

  /** Backs off after a failed campaign. */
  failed(): void {
    this.#failures += 1;
    this.#jitter = this.#context.options.random();
    this.open();
  }

  /** Returns when to campaign, given `rank` voters ahead of this one. */
  campaignsAt(rank: number, isThrottled: boolean): number {
    const { electionTimeoutMs, rankStepMs, backoffFactor, maxBackoffMs } = this.#settings;
    const [shortest, longest] = electionTimeoutMs;
    const stepMs = isThrottled ? Math.max(rankStepMs, RANK_STEP_THROTTLED_MS) : rankStepMs;
    const randomMs = Math.min((longest - shortest) * backoffFactor ** this.#failures, maxBackoffMs);
    return this.#openAt + rank * stepMs + this.#jitter * randomMs;
  }

  /**
   * Returns the denial that a running lease requires, or `null`. `reached` is this voter's epoch.
   */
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

/** Keeps two voters from campaigning on the same tick when timers fire only once per second. */
const RANK_STEP_THROTTLED_MS = 1200;
