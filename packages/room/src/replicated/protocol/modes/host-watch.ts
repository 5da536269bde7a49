import { MAX_REDIAL_MS, type Member } from '../../base.ts';
import type { ReplicaDirectory } from '../directory.ts';
import type { Environment } from '../environment.ts';
import { isQuorum, type VoterSet } from '../voters.ts';

/** What the membership layer has heard. See `DevicesTopology`. */
export interface Hearing {
  readonly heartbeatIntervalMs: number;
  uptime(): number;
  heardAt(instance: string): number;
  onlineAt(): number;
  isUnanswered(instance: string): boolean;
}

/**
 * Decides when a device stops waiting for its host and carries on (R11). It times the silence
 * itself, because a suspicion can take seconds on a slow network, and a failover or an eviction
 * takes longer.
 */
export class HostWatch {
  /** Whether the host is missing, and was last heard from at least `outageMs` ago. */
  isOutage = false;
  readonly outageMs: number;
  readonly #env: Environment;
  readonly #directory: ReplicaDirectory;
  readonly #hearing: Hearing;
  #host: string | null = null;
  /**
   * The uptime at which the state was opened, or a host was last heard from. Updated only when
   * needed.
   */
  #heardAt: number;

  constructor(env: Environment, directory: ReplicaDirectory, hearing: Hearing) {
    this.#env = env;
    this.#directory = directory;
    this.#hearing = hearing;
    this.#heardAt = hearing.uptime();
    // The last message can come a heartbeat before a gap, and the next one a heartbeat after it.
    this.outageMs = Math.max(OUTAGE_MS, GAP_MS + 2 * hearing.heartbeatIntervalMs);
  }

  /** If this member is the host, it listens for a quorum of `voters` instead. */
  poll(host: string | null, voters: readonly VoterSet[]): void {
    if (host !== this.#host) this.#noteLastMessage(voters);
    this.#host = host;
    const isMissing = host === this.#env.self ? !this.hearsQuorum(voters) : !this.hears(host);
    if (isMissing) this.#noteLastMessage(voters);
    // A device that changes networks has to open its links again, which takes about eight round
    // trips. Without a new wait, a gap of 3 s would fork a room on a slow network just before they
    // are back.
    const onlineAt = this.#hearing.onlineAt();
    const isReconnecting = onlineAt > this.#heardAt && onlineAt < this.#heardAt + this.outageMs;
    this.isOutage = isMissing && this.#isLongAgo(isReconnecting ? onlineAt : this.#heardAt);
  }

  hears(instance: string | null): boolean {
    return this.#env.members.some((each) => each.instance === instance && this.isResponsive(each));
  }

  hearsQuorum(voters: readonly VoterSet[]): boolean {
    const heard = this.#env.members.filter(this.isResponsive).map(({ instance }) => instance);
    return isQuorum(voters, heard);
  }

  /**
   * Whether a member is not a suspect, is neither hung nor ignored (D28), and has answered within
   * `outageMs`.
   */
  readonly isResponsive = ({ instance, status }: Member): boolean =>
    status === 'alive' &&
    !this.#directory.isHung(instance) &&
    this.#env.trusts(instance) &&
    // In a large room, most members are rarely pinged, so silence alone means nothing.
    !(this.#hearing.isUnanswered(instance) && this.#isLongAgo(this.#hearing.heardAt(instance)));

  #noteLastMessage(voters: readonly VoterSet[]): void {
    const host = this.#host;
    if (!host) return;
    const at = host === this.#env.self ? this.#quorumHeardAt(voters) : this.#hearing.heardAt(host);
    this.#heardAt = Math.max(this.#heardAt, at);
  }

  /** The latest time since which a quorum has been heard from. */
  #quorumHeardAt(voters: readonly VoterSet[]): number {
    const heard = voters
      .flatMap((set) => Object.keys(set))
      .filter((voter) => !this.#directory.isHung(voter))
      .map((voter) => ({ voter, at: this.#hearing.heardAt(voter) }))
      .sort((a, b) => b.at - a.at);

    const votes: string[] = [];
    for (const { voter, at } of heard) {
      votes.push(voter);
      if (isQuorum(voters, votes)) return at;
    }
    return -Infinity;
  }

  #isLongAgo(uptime: number): boolean {
    const remainingMs = uptime + this.outageMs - this.#hearing.uptime();
    if (remainingMs > 0) this.#env.wakeAt(this.#env.now() + remainingMs);
    return remainingMs <= 0;
  }
}

/** A gap or a deploy of 3 s, and the time to connect. */
const GAP_MS = 4000;
export const OUTAGE_MS: number = GAP_MS + MAX_REDIAL_MS;
