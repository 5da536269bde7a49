import type { AckMessage } from './ballot-message.ts';
import { isSameVoter, majorityOf, type Voter, type VoterConfig } from './voter-config.ts';

/** The fields of an acknowledgment that the leader retains. */
export type AckFields = Pick<
  AckMessage,
  'voter' | 'round' | 'configEpoch' | 'configVersion' | 'evidence'
>;

interface Ack extends AckFields {
  readonly at: number;
  /** When the acknowledged heartbeat was sent. */
  readonly sentAt: number;
  /** Consecutive acknowledgments from this node with this config stored. */
  readonly count: number;
}

/** Tracks each node's latest heartbeat acknowledgment, from which the leader derives its lease. */
export class AckTracker {
  readonly #leaseMs: number;
  readonly #last = new Map<string, Ack>();
  /**
   * Send time by round, oldest first. Rounds older than one lease cannot renew it and are dropped.
   */
  readonly #sentAt = new Map<number, number>();
  #round = 0;
  #since = 0;

  constructor(leaseMs: number) {
    this.#leaseMs = leaseMs;
  }

  /** Returns the latest acknowledgment from `id`, regardless of its storage id. */
  of(id: string): Ack | undefined {
    return this.#last.get(id);
  }

  /** Excludes heartbeats sent before `now` from the lease. */
  countFrom(now: number): void {
    this.#since = now;
  }

  forget(id: string): void {
    this.#last.delete(id);
  }

  /** Starts a heartbeat round and returns its number. */
  send(now: number): number {
    this.#round += 1;
    this.#sentAt.set(this.#round, now);
    for (const [round, sentAt] of this.#sentAt) {
      if (sentAt + this.#leaseMs > now) break;
      this.#sentAt.delete(round);
    }
    return this.#round;
  }

  record(ack: AckFields, now: number): void {
    const { voter, round, configEpoch: epoch, configVersion: version } = ack;
    const sentAt = this.#sentAt.get(round);
    const before = this.#last.get(voter.id);
    if (sentAt === undefined || (before && before.round >= round)) return;
    const isSame =
      before && isSameVoter(before.voter, voter) && hasStored(before, { epoch, version });
    this.#last.set(voter.id, { ...ack, at: now, sentAt, count: isSame ? before.count + 1 : 1 });
  }

  /** Whether node `id` has stored `config`. */
  holds(id: string, config: VoterConfig): boolean {
    const answer = this.of(id);
    return answer !== undefined && hasStored(answer, config);
  }

  /** Whether the acknowledged heartbeat was sent within one lease and after the last stall. */
  isRecent({ sentAt }: Ack, now: number): boolean {
    return sentAt >= this.#since && now < sentAt + this.#leaseMs;
  }

  /** The evidence that a voter last reported; '' if it has not answered. */
  evidenceOf(voter: Voter): string {
    return this.#ofVoter(voter)?.evidence ?? '';
  }

  /** When a voter last replied, or `-Infinity` if it never has. */
  heardAt(voter: Voter): number {
    return this.#ofVoter(voter)?.at ?? NEVER;
  }

  /**
   * Returns the send time of the latest heartbeat that a majority acknowledged with `config`
   * stored, or `-Infinity` if there is none (Q6).
   */
  majoritySentAt(config: VoterConfig): number {
    const sentAt = config.voters.map((voter) => {
      const answer = this.#ofVoter(voter);
      const counts = answer && hasStored(answer, config) && answer.sentAt >= this.#since;
      return counts ? answer.sentAt : NEVER;
    });
    return sentAt.sort((a, b) => b - a)[majorityOf(sentAt.length) - 1] ?? NEVER;
  }

  /** The same id with different storage is a different voter (Q2). */
  #ofVoter(voter: Voter): Ack | undefined {
    const answer = this.of(voter.id);
    return answer && isSameVoter(answer.voter, voter) ? answer : undefined;
  }
}

function hasStored(
  { configEpoch, configVersion }: AckFields,
  { epoch, version }: Pick<VoterConfig, 'epoch' | 'version'>,
): boolean {
  return configEpoch === epoch && configVersion === version;
}

const NEVER = -Infinity;
