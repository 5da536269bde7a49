import type { RequestVoteMessage, VoteMessage } from './ballot-message.ts';
import { hasVoter, majorityOf, type Voter } from './voter-config.ts';

/** One candidacy: this node asks the voters for their votes or, in a trial, whether it would get them. */
export class Campaign {
  readonly request: RequestVoteMessage;
  readonly until: number;
  #sentAt = -Infinity;
  /** The last answer of each other voter, by its id. */
  readonly #votes = new Map<string, VoteMessage>();

  constructor(request: RequestVoteMessage, now: number) {
    this.request = request;
    this.until = now + CAMPAIGN_MS;
  }

  /** Counts an answer if it is one to this question. */
  count(vote: VoteMessage): void {
    const { isPreVote, epoch, candidate, config } = this.request;
    const isOurs = vote.candidate === candidate.instance && vote.epoch === epoch;
    if (isOurs && vote.isPreVote === isPreVote && hasVoter(config, vote.voter)) {
      this.#votes.set(vote.voter.id, vote);
    }
  }

  /** Evidence of the voters that have granted this candidacy, this node's own first (Q11). */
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

  /** The voters to ask now: those that have not granted yet, or none when the last question is too recent. */
  due(now: number): readonly Voter[] {
    if (now < this.#sentAt + RETRY_MS) return [];
    this.#sentAt = now;
    return this.request.config.voters.filter(({ id }) => this.#votes.get(id)?.denial !== null);
  }

  /** When to poll this candidacy again. */
  poll(): number {
    return Math.min(this.until, this.#sentAt + RETRY_MS);
  }
}

/** Room for a question, a durable write and an answer, twice over; also on timers of a second. */
const CAMPAIGN_MS = 1500;
/** Questions get lost, so this node repeats them. */
const RETRY_MS = 300;
