import type { AckMessage } from './ballot-message.ts';
import { isSameVoter, majorityOf, type Voter, type VoterConfig } from './voter-config.ts';

/** The part of an acknowledgement that the leader keeps. */
export type AckFields = Pick<
  AckMessage,
  'voter' | 'round' | 'configEpoch' | 'configVersion' | 'evidence'
>;

interface Ack extends AckFields {
  readonly at: number;
  /** When the leader has sent the beat. */
  readonly sentAt: number;
  /** How many beats in a row the node has acknowledged with this config stored. */
  readonly count: number;
}

/** The last answer of each node to the beats of this leader: its lease, and all that it knows of the voters. */
export class AckTracker {
  readonly #leaseMs: number;
  readonly #last = new Map<string, Ack>();
  /** When each round was sent, oldest first. A round that is older than the lease is long cannot renew it. */
  readonly #sentAt = new Map<number, number>();
  #round = 0;
  #since = 0;

  constructor(leaseMs: number) {
    this.#leaseMs = leaseMs;
  }

  /** The last answer of the node with this id, whatever its storage is. */
  of(id: string): Ack | undefined {
    return this.#last.get(id);
  }

  /** Only answers to beats that are sent from now on count for the lease. */
  countFrom(now: number): void {
    this.#since = now;
  }

  /** The node with this id gets no more beats. */
  forget(id: string): void {
    this.#last.delete(id);
  }

  /** A round goes out to all voters; gives its number. */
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

  /** Whether the node with this id has stored a config. */
  holds(id: string, config: VoterConfig): boolean {
    const answer = this.of(id);
    return answer !== undefined && hasStored(answer, config);
  }

  /** Whether an answer acknowledges a heartbeat sent within one lease, and since the last stall. */
  isRecent({ sentAt }: Ack, now: number): boolean {
    return sentAt >= this.#since && now < sentAt + this.#leaseMs;
  }

  /** The evidence that a voter last reported; '' if it has not answered. */
  evidenceOf(voter: Voter): string {
    return this.#ofVoter(voter)?.evidence ?? '';
  }

  /** When a voter has answered last; `-Infinity` for never. */
  heardAt(voter: Voter): number {
    return this.#ofVoter(voter)?.at ?? NEVER;
  }

  /**
   * When the leader sent the last beat that counts, and that a majority of these voters has acknowledged with
   * their config stored; `-Infinity` without one (Q6).
   */
  majoritySentAt(config: VoterConfig): number {
    const sentAt = config.voters.map((voter) => {
      const answer = this.#ofVoter(voter);
      const counts = answer && hasStored(answer, config) && answer.sentAt >= this.#since;
      return counts ? answer.sentAt : NEVER;
    });
    return sentAt.sort((a, b) => b - a)[majorityOf(sentAt.length) - 1] ?? NEVER;
  }

  /** A node with another storage is another voter (Q2). */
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
