import { CONNECT_STEP_MS, type Member } from '../../base.ts';
import { ownerOf } from '../ballot.ts';
import type { ReplicaDirectory } from '../directory.ts';
import type { Environment } from '../environment.ts';
import type { LogRetention } from '../log.ts';
import { isRequest, type Message } from '../messages.ts';
import type { Header, OpenSnapshot } from '../snapshot.ts';
import { domainsOf, hasVoter, isQuorum, type VoterSet } from '../voters.ts';
import { compareHalves, compareStakes, type Fork, rankForks } from './forks.ts';
import { type Hearing, HostWatch } from './host-watch.ts';
import {
  type Choice,
  isLargeForNetwork,
  type Mode,
  type Participant,
  type ReplicaView,
  type Report,
  type Survey,
} from './mode.ts';

/** What the membership layer knows beyond the roster. */
export interface Liveness extends Hearing {
  /** Whether a member is suspected, and has probably crashed or been suspended. */
  isLost(instance: string): boolean;
  isUnsteady(): boolean;
  isDiscovering(): boolean;
  isCutOff(): boolean;
}

/**
 * Every member votes from memory. Members leave without notice and a room can shrink to one, so a
 * coordinator without a quorum eventually forks: it proceeds with the members that it has (R11).
 */
export abstract class DevicesMode implements Mode {
  readonly keepsLog = true;
  readonly isLarge = isLargeForNetwork;
  readonly ballotStride = 1;
  /** About what a new connection sends before it waits for an acknowledgment (RFC 6928). */
  readonly smallUpdateBytes = 14 * 1024;
  readonly firstCallsMs = 50;
  protected readonly env: Environment;
  protected readonly directory: ReplicaDirectory;
  protected readonly watch: HostWatch;
  readonly #liveness: Liveness;
  readonly #openedAt: number;
  /** The members that may have been frozen, as of the last poll. */
  #dormant: readonly string[] = [];
  #canCoordinate = true;
  #wasCutOff = false;
  /**
   * This page's stake when it was last together with another device. If it has always been alone,
   * this is its first stake.
   */
  #sharedStake: number | undefined;

  constructor(env: Environment, directory: ReplicaDirectory, liveness: Liveness) {
    this.env = env;
    this.directory = directory;
    this.watch = new HostWatch(env, directory, liveness);
    this.#liveness = liveness;
    this.#openedAt = env.now();
  }

  /** The member that this device would follow if it could reach everyone. See `VisitorMode`. */
  protected abstract hostUnder(leader: string | null): string | null;

  poll({ head, published, leader }: ReplicaView): void {
    const { watch } = this;
    if (published && (this.#sharedStake === undefined || domainsOf(published.voters).size > 1)) {
      this.#sharedStake = published.stake;
    }
    watch.poll(this.hostUnder(leader), head?.voters ?? []);
    // A substitute without a copy would create the state again, or preempt the ballot that it is
    // downloading from.
    this.#canCoordinate = head !== undefined || !watch.isOutage || watch.hears(leader);
    this.#probeDormant();
  }

  get canCoordinate(): boolean {
    return this.#canCoordinate;
  }

  /**
   * The election can keep a silent leader for 20 s (M10a, M17a), which is too long to wait (R17a).
   */
  appoint(leader: string | null): string | null | undefined {
    if (!this.watch.isOutage || this.watch.hears(leader)) return undefined;
    return this.chooseSubstitute(leader) ?? undefined;
  }

  get stallHint(): string {
    return 'Check whether this device can reach the other members';
  }

  compareHistories(a: Header, b: Header): number {
    // A history without stake is unused, and never outweighs a call.
    const halves = this.#sharedStake ? compareHalves(a, b, this.#sharedStake) : 0;
    return halves || compareStakes(a, b);
  }

  isContender({ header }: Report, head: Header): boolean {
    return header !== null && header.fork !== head.fork && this.compareHistories(header, head) > 0;
  }

  /**
   * A member answers only the coordinator that it follows (R12). When a partition heals, the other
   * side's ballot can arrive before the election has decided the merge. Answering would let two
   * coordinators take the members from each other before either has compared all forks.
   */
  admits(from: string, message: Message, leader: string | null): boolean {
    if (message.type === 'refused' || message.type === 'untrusted') {
      return from === ownerOf(message.ballot);
    }
    if (!isRequest(message)) return true;

    const appointed = this.appoint(leader);
    if (appointed !== undefined) return from === appointed;
    if (from === this.env.self) return true;

    // The substitute's wait can end before this member's, and its recovery needs every answer.
    if (!this.watch.hears(leader) && from === this.chooseSubstitute(leader)) return true;
    const isSameSide = message.type !== 'prepare' || message.leader === leader;
    return isSameSide && leader !== null && from === this.directory.chooseCoordinator(leader);
  }

  /**
   * A member that is cut off stays provisional until the members that have been reached vote on the
   * same state. A guest would otherwise be `connected` to its own empty room from the moment that a
   * link opens until the merge.
   */
  isProvisional(voters: readonly VoterSet[]): boolean {
    const isApart = ({ instance, status }: Member) =>
      status === 'alive' && !hasVoter(voters, instance);
    const isMerging = this.#wasCutOff && this.directory.possibleReplicas.some(isApart);
    this.#wasCutOff = isMerging || this.#liveness.isCutOff();
    return this.#wasCutOff;
  }

  /**
   * A device that works alone may have to replay all of that work, and nobody is downloading its
   * log.
   */
  logRetention({ voters }: OpenSnapshot): LogRetention {
    return domainsOf(voters).size === 1 ? 'all' : 'recent';
  }

  minTime(): number {
    return -Infinity;
  }

  acceptors(replicas: readonly string[], isRecovering: boolean): readonly string[] {
    // Recovery counts votes by device, so it needs an acceptor's profile along with its promise.
    if (isRecovering) return replicas;
    // A newcomer most likely has the state, and waiting for it to say so costs a round trip (R30).
    return this.directory.likelyReplicas;
  }

  /**
   * Only recovery can fork (R11). A room that had lost most of its voters would otherwise wait
   * forever.
   */
  shouldRecover(
    voters: readonly VoterSet[],
    replicas: readonly string[],
    waitingSince: number,
  ): boolean {
    // The missing voters need not be suspects: the network may be slow, or their pages frozen.
    if (this.watch.isOutage && !this.watch.hearsQuorum(voters)) return true;
    return !isQuorum(voters, replicas) || this.env.isDue(waitingSince + STALLED_MS);
  }

  isLearner(): boolean {
    return false;
  }

  /**
   * Being ready means that the state would survive on this member. The step that adds it as a voter
   * need not be committed yet, because no later step can overtake that one (R30).
   */
  canBeReady(voters: readonly VoterSet[]): boolean {
    return hasVoter(voters, this.env.self);
  }

  /**
   * A promise can arrive before its sender's profile, which names the device that it votes with.
   */
  desiredVoters(caughtUp: readonly Participant[], current: VoterSet): VoterSet {
    const { replicas } = this.directory;
    const wanted = [...Object.keys(current), ...caughtUp.map(({ instance }) => instance)];
    return this.#voterSetOf(wanted.filter((voter) => replicas.includes(voter)));
  }

  choose(survey: Survey): Choice | null {
    const env = this.env;
    const reported = survey.reports.map(({ instance }) => instance);
    const forks = rankForks(survey.reports, this);
    const [winner] = forks;
    // An ordinary failover waits only for a quorum.
    if (forks.length === 1 && winner?.hasQuorum && !survey.isMerging) {
      return { header: winner.header };
    }

    const missing = this.directory.possibleReplicas.filter(
      ({ instance }) => !reported.includes(instance) && !this.#isGone(instance),
    );
    // No event reports that a member that is already a suspect now counts as lost.
    if (missing.some(({ status }) => status === 'suspect')) {
      env.wakeAt(env.now() + LIVENESS_POLL_MS);
    }

    const isAnswerExpected = missing.some(
      winner ? this.watch.isResponsive : ({ status }) => status === 'alive',
    );
    // A healthy member that has yet to answer may hold the only copy, or the stronger fork. Without
    // this wait, a newcomer that leads would create the state again from its initial value.
    if (isAnswerExpected && !env.isDue(survey.startedAt + UNRESPONSIVE_MS)) return null;

    // A merge can find voters missing although this member has never lacked a host.
    const hasWaited = this.watch.isOutage || env.isDue(survey.startedAt + this.watch.outageMs);
    const isConclusive = hasWaited || forks.every((fork) => this.#isAccountedFor(fork, reported));
    if (!isConclusive && !env.isDue(survey.lastReportAt + PATIENCE_MS)) return null;
    if (winner?.hasQuorum) return { header: winner.header };

    const suspects = missing.filter(({ status }) => status === 'suspect');
    const mustWait = winner
      ? !hasWaited && this.#isOutnumbered(reported, suspects)
      : suspects.length > 0 || this.#isDiscovering();
    if (mustWait) return null;

    const awaited = votersOf(winner?.header)
      .filter(([voter]) => !this.directory.hasDeparted(voter))
      .map(([, device]) => device);
    const forkVoters = this.#voterSetOf(reported);
    return { header: winner?.header ?? null, forkVoters, awaited: [...new Set(awaited)] };
  }

  hasQuorum(voters: readonly VoterSet[], instances: readonly string[]): boolean {
    return isQuorum(voters, instances);
  }

  /**
   * Picks a coordinator without the election. Members that reach each other pick the same one, so
   * they continue together. The oldest is the most likely to have a copy, and to have waited long
   * enough.
   */
  protected chooseSubstitute(leader: string | null): string | null {
    const { self } = this.env;
    const candidates = this.env.members
      .filter((member) => member.candidate && this.watch.isResponsive(member))
      .sort((a, b) => a.startedAt - b.startedAt)
      .map(({ instance }) => instance);

    // A leader that wakes from a pause is no candidate for 10 s, even if it then reaches nobody
    // (E8a).
    if (this.#liveness.isUnsteady()) candidates.push(self);

    const first = leader && candidates.includes(leader) ? leader : candidates[0];
    const chosen = first ? this.directory.chooseCoordinator(first) : null;
    // Following needs no wait, because another device coordinates only once it has waited itself.
    return chosen === self && !this.watch.isOutage ? null : chosen;
  }

  /**
   * Chromium can deliver messages to a frozen page, whose node then answers pings while its replica
   * is stopped. Recovery would wait 20 s for its vote. Such a page is hidden, and no candidate
   * (R11c).
   */
  #probeDormant(): void {
    const dormant = this.env.members
      .filter(({ candidate, visibility }) => !candidate && visibility === 'hidden')
      .map(({ instance }) => instance);
    for (const instance of dormant) {
      if (!this.#dormant.includes(instance)) this.directory.doubt(instance);
    }
    this.#dormant = dormant;
  }

  #isGone(instance: string): boolean {
    return this.directory.hasDeparted(instance) || this.#liveness.isLost(instance);
  }

  /** Whether waiting longer could not reveal a newer commit on this fork. */
  #isAccountedFor({ header, hasQuorum }: Fork, reported: readonly string[]): boolean {
    const devices = reported.map(this.#deviceOf);
    const isKnown = ([voter, device]: [string, string]) =>
      reported.includes(voter) ||
      this.#isGone(voter) ||
      // An earlier page of a device that has answered, which started from that page's copy.
      (devices.includes(device) && this.directory.profileOf(voter) === undefined);
    return hasQuorum || votersOf(header).every(isKnown);
  }

  /**
   * A minority has probably been cut off, so it gives the others the full `outageMs`. If it forked
   * sooner, it would acknowledge actions during a short outage, which the merge could then reject.
   */
  #isOutnumbered(reported: readonly string[], suspects: readonly Member[]): boolean {
    const here = new Set(reported.map(this.#deviceOf));
    const all = new Set([...here, ...suspects.map(({ instance }) => this.#deviceOf(instance))]);
    return all.size > 1 ? all.size > 2 * here.size : suspects.length > reported.length;
  }

  /** A node that is slow to connect leads alone at first, but the room may already have a state. */
  #isDiscovering(): boolean {
    return this.#liveness.isDiscovering() && !this.env.isDue(this.#openedAt + DISCOVERY_MS);
  }

  #voterSetOf(instances: readonly string[]): VoterSet {
    return Object.fromEntries(instances.map((instance) => [instance, this.#deviceOf(instance)]));
  }

  readonly #deviceOf = (instance: string): string => this.directory.deviceOf(instance);
}

function votersOf(header: Header | undefined): [voter: string, device: string][] {
  return header?.voters.flatMap((set) => Object.entries(set)) ?? [];
}

/**
 * How long to wait for a missing quorum after the last answer, unless an outage ends the wait
 * first.
 */
const PATIENCE_MS = 3000;
/** How long to wait for a member that passes health checks but does not answer. */
const UNRESPONSIVE_MS = 20_000;
/** Voters can pass health checks and still not answer, for example over a one-way link. */
const STALLED_MS = 10_000;
/** Adds the time to reach the signaling server. */
const DISCOVERY_MS = CONNECT_STEP_MS + 3000;
const LIVENESS_POLL_MS = 250;
