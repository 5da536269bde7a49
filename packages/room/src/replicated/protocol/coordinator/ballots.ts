import { createBallot } from '../ballot.ts';
import type { History } from '../history.ts';
import type { BallotContext } from './context.ts';
import { Coordinator } from './coordinator.ts';

/** Leads one ballot after another, for as long as this member is the coordinator. */
export class Ballots {
  readonly #context: Omit<BallotContext, 'ballot'>;
  /**
   * The ballot that this member is leading, if any. Its replacement always gets a new ballot
   * number, because two coordinators with the same ballot could propose different snapshots under
   * one stamp (R1).
   */
  #coordinator: Coordinator | null = null;
  /**
   * How many ballots this member has started since one of its own last committed a step.
   *
   * This and `#nextBallotAt` are one state, the backoff between ballots. It outlives
   * `#coordinator`. Otherwise, two members that both believe they coordinate could keep preempting
   * each other before either commits.
   */
  #failedBallots = 0;
  /** No new coordinator is created before this time. See `#failedBallots`. */
  #nextBallotAt = -Infinity;

  constructor(context: Omit<BallotContext, 'ballot'>) {
    this.#context = context;
  }

  /** @throws DoyenError if this member's code cannot run the recovered state. */
  poll(history: History | null, leader: string): void {
    const { env, directory, mode } = this.#context;
    if (this.#coordinator?.hasCommitted) this.#failedBallots = 0;
    if (!this.#coordinator || this.#coordinator.end) {
      // Back off, or two members that both believe they coordinate would keep preempting each
      // other.
      if (!env.isDue(this.#nextBallotAt)) return;
      this.#nextBallotAt = env.now() + BALLOT_BACKOFF_MS * Math.min(this.#failedBallots++, 10);

      env.counters.ballot += mode.ballotStride;
      const ballot = createBallot(env.counters.ballot, env.self);
      this.#coordinator = new Coordinator({ ...this.#context, ballot }, history, this.#coordinator);
    }

    this.#coordinator.poll(directory.replicas, leader);
    if (this.#coordinator.end) env.wakeAt(env.now());
  }

  abandon(): void {
    this.#coordinator = null;
  }

  get current(): Coordinator | null {
    return this.#coordinator;
  }
}

const BALLOT_BACKOFF_MS = 100;
