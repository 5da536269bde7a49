import type { RequestVoteMessage, VoteMessage } from './ballot-message.ts';
import { hasVoter, majorityOf, type Voter } from './voter-config.ts';

/** One round of requesting votes or pre-votes. */
export class Campaign {
  readonly request: RequestVoteMessage;
  readonly until: number;
  #sentAt = -Infinity;
  /** The latest response from each other voter, by id. */
  readonly #votes = new Map<string, VoteMessage>();

  constructor(request: RequestVoteMessage, now: number) {
    this.request = request;
    this.until = now + CAMPAIGN_MS;
  }

  /** Counts a response if it matches this request. */
  count(vote: VoteMessage): void {
    const { isPreVote, epoch, candidate, config } = this.request;
    const isOurs = vote.candidate === candidate.instance && vote.epoch === epoch;
    if (isOurs && vote.isPreVote === isPreVote && hasVoter(config, vote.voter)) {
      this.#votes.set(vote.voter.id, vote);
    }
  }

  /** The evidence of the voters that granted their vote, starting with this node's (Q11). */
  get evidence(): readonly string[] {
    const granted = [...this.#votes.values()].filter(({ denial }) => denial === null);
    return [this.request, ...granted].map(({ evidence }) => evidence);
  }

  get tally(): 'won' | 'lost' | 'open' {
    const { length } = this.request.config.voters;
    const grantCount = this.evidence.length;
    if (grantCount >= majorityOf(length)) return 'won';
    const deniedCount = this.#votes.size + 1 - grantCount;
    return deniedCount > length - majorityOf(length) ? 'lost' : 'open';
  }

  /** Returns the voters that have not granted their vote, at most once per retry interval. */
  due(now: number): readonly Voter[] {
    if (now < this.#sentAt + RETRY_MS) return [];
    this.#sentAt = now;
    return this.request.config.voters.filter(({ id }) => this.#votes.get(id)?.denial !== null);
  }

  /** Returns the next deadline. */
  poll(): number {
    return Math.min(this.until, this.#sentAt + RETRY_MS);
  }
}

/**
 * Allows two attempts of request, durable write and response, even with timers throttled to one
 * second.
 */
const CAMPAIGN_MS = 1500;
/** Interval for resending vote requests. */
const RETRY_MS = 300;
