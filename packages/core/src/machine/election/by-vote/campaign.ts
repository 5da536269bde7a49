import type { AskMessage, VoteMessage } from './ballot-message.ts';
import { hasVoter, majorityOf, type Voter } from './voter-config.ts';

/** One candidacy: this node asks the voters for their votes or, in a trial, whether it would get them. */
export class Campaign {
  readonly question: AskMessage;
  readonly until: number;
  #askedAt = -Infinity;
  /** The last answer of each other voter, by its id. */
  readonly #answers = new Map<string, VoteMessage>();

  constructor(question: AskMessage, now: number) {
    this.question = question;
    this.until = now + CAMPAIGN_MS;
  }

  /** Counts an answer if it is one to this question. */
  count(vote: VoteMessage): void {
    const { isTrial, epoch, candidate, config } = this.question;
    const isOurs = vote.candidate === candidate.instance && vote.epoch === epoch;
    if (isOurs && vote.isTrial === isTrial && hasVoter(config, vote.voter)) {
      this.#answers.set(vote.voter.id, vote);
    }
  }

  /** Evidence of the voters that have granted this candidacy, this node's own first (Q11). */
  get evidence(): readonly string[] {
    const granted = [...this.#answers.values()].filter(({ denial }) => denial === null);
    return [this.question, ...granted].map(({ evidence }) => evidence);
  }

  get tally(): 'won' | 'lost' | 'open' {
    const { length } = this.question.config.voters;
    const grantCount = this.evidence.length;
    if (grantCount >= majorityOf(length)) return 'won';
    const deniedCount = this.#answers.size + 1 - grantCount;
    return deniedCount > length - majorityOf(length) ? 'lost' : 'open';
  }

  /** The voters to ask now: those that have not granted yet, or none when the last question is too recent. */
  due(now: number): readonly Voter[] {
    if (now < this.#askedAt + AGAIN_MS) return [];
    this.#askedAt = now;
    return this.question.config.voters.filter(({ id }) => this.#answers.get(id)?.denial !== null);
  }

  /** When to poll this candidacy again. */
  poll(): number {
    return Math.min(this.until, this.#askedAt + AGAIN_MS);
  }
}

/** Room for a question, a durable write and an answer, twice over; also on timers of a second. */
const CAMPAIGN_MS = 1500;
/** Questions get lost, so this node repeats them. */
const AGAIN_MS = 300;
