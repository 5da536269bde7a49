import { isPlausibleEpoch } from '../../../base/epoch.ts';
import { DoyenError } from '../../../base/error.ts';
import { type AcceptorState, emptyAcceptor, replyTo } from './acceptor.ts';
import { compareStamps, createBallot, NO_BALLOT, numberOf, ownerOf, stampOf } from './ballot.ts';
import { ActionClient } from './client/client.ts';
import { Coordinator } from './coordinator/coordinator.ts';
import { type Definition, outdatedError } from './definition.ts';
import type { ReplicaDirectory } from './directory.ts';
import type { Environment } from './environment.ts';
import type { Message, Request } from './messages.ts';
import type { Mode } from './modes/mode.ts';
import { Retry } from './retry.ts';
import { lastIndexOf, type Snapshot } from './snapshot.ts';
import { hasVoter } from './voters.ts';

/**
 * One member's part in one replicated state: Paxos on a single, evolving value.
 *
 * Every member is an acceptor, a learner and a client, and one is also the coordinator. The owner
 * feeds inputs to this class and then calls `poll()`.
 */
export class Replica {
  readonly client: ActionClient;
  readonly #env: Environment;
  readonly #directory: ReplicaDirectory;
  readonly #mode: Mode;
  #definition: Definition;
  /** The acceptor's last stored state. */
  #acceptor = emptyAcceptor(null);
  /** The last snapshot that was learned to be committed, even if it could not be published. */
  #committed: Snapshot | null = null;
  #leader: string | null = null;
  /**
   * Set when this member's side loses a merge, until it accepts a snapshot from its new coordinator.
   * It survives further changes of leader: if the winner crashed before overwriting this replica,
   * the next coordinator would otherwise not know the verdict (R12).
   */
  #isDefeated = false;
  #wasLeaderless = false;
  /** The state's clock minus the local one, as last learned from `ballot`. */
  #clock = { ballot: NO_BALLOT, offset: -Infinity };
  #highestBallotNumber = 0;
  #coordinator: Coordinator | null = null;
  #failedBallots = 0;
  #nextBallotAt = -Infinity;
  #nackRetry: Retry;
  /** Why this member cannot coordinate. */
  #disqualification: DoyenError | null = null;

  constructor(env: Environment, directory: ReplicaDirectory, mode: Mode, definition: Definition) {
    this.#env = env;
    this.#directory = directory;
    this.#mode = mode;
    this.#definition = definition;
    this.#nackRetry = new Retry(env);
    this.client = new ActionClient(env, mode.canFork);
    directory.advertise(definition.version);
  }

  /** This member's estimate of the state's clock. */
  get time(): number {
    const { published } = this.client;
    const isLocal = !published || this.#mode.isSingleMachine;
    const reading = isLocal ? this.#env.wallNow() : this.#env.now() + this.#clock.offset;
    return Math.floor(Math.max(reading, published?.time ?? 0));
  }

  /** The error that makes waiting pointless, if there is one. */
  get failure(): DoyenError | null {
    const error = this.#disqualification;
    if (error?.code !== 'outdated-version') return error;
    // Old code can still call a newer member.
    return this.#leader && !this.#chosenCoordinator && this.#directory.isComplete ? error : null;
  }

  /** Whether another member has migrated the state beyond this member's code (R14). */
  get isOutdated(): boolean {
    return this.#disqualification?.code === 'outdated-version';
  }

  /** The version of the state that this member's code understands. */
  get version(): number {
    return this.#definition.version;
  }

  /** Replaces the application's code, as a hot reload does. */
  redefine(definition: Definition): void {
    const { version, migrate } = this.#definition;
    this.#definition = definition;
    const isRepaired =
      this.#disqualification?.code === 'migration-failed' && definition.migrate !== migrate;
    if (definition.version === version && !isRepaired) return;
    this.#coordinator = null;
    if (this.#disqualification?.code !== 'storage-corrupt') this.#requalify();
    this.#publishCommitted();
  }

  /** Leaves coordination to other members. */
  disqualify(error: DoyenError): void {
    this.#disqualification = error;
    this.#coordinator = null;
    this.#directory.advertise(null);
  }

  /** @param isDefeated - Whether the change is a merge that this member's side has lost (E17). */
  onLeaderChange(leader: string | null, isDefeated: boolean): void {
    if (isDefeated) this.#wasLeaderless = this.#leader === null;
    this.#leader = leader;
    this.#isDefeated ||= isDefeated;
    this.#coordinator = null;
    this.#nackRetry = new Retry(this.#env);
  }

  /** @throws if the message breaks the protocol, in which case it has changed nothing. */
  receive(from: string, message: Message): void {
    if (message.type === 'hello' || message.type === 'welcome' || message.type === 'absent')
      return this.#directory.receive(from, message);
    const number = numberOf(message.ballot);
    if (number > 0 && !isPlausibleEpoch(number, this.#env.wallNow()))
      throw new RangeError(`ballot ${number} is implausibly high`);
    if (message.type === 'prepare' || message.type === 'accept' || message.type === 'fetch') {
      if (ownerOf(message.ballot) !== from) throw new Error('the ballot belongs to another member');
      if (this.#shouldAnswer(from, message)) this.#env.store(message);
    } else this.#coordinator?.receive(from, message);
    this.#highestBallotNumber = Math.max(this.#highestBallotNumber, number);
  }

  /** Answers a request now that its effect is stored (R2). */
  onStored(request: Request, acceptor: AcceptorState): void {
    this.#acceptor = acceptor;
    if (request.type === 'accept' && request.ballot === acceptor.promised) this.#learn(request);
    const { published, settledId } = this.client;
    const hasClock = this.#clock.ballot === acceptor.history?.head.ballot;
    const reply = replyTo(request, acceptor, {
      time: hasClock ? Math.floor(this.#env.now() + this.#clock.offset) : 0,
      committedIndex: published ? lastIndexOf(published) : 0,
      isDefeated: this.#isDefeated,
      wasLeaderless: this.#wasLeaderless,
      settledId,
    });
    this.#env.send(ownerOf(request.ballot), reply);
  }

  poll(): void {
    const leader = this.#leader;
    if (leader && this.#shouldCoordinate) this.#coordinate(leader);
    else this.#coordinator = null;
    const chosen = this.#chosenCoordinator;
    this.#directory.poll(chosen === leader ? null : chosen);
    if (chosen && chosen !== this.#env.self) this.#follow(chosen);
    const { failure } = this;
    if (failure) this.client.rejectUnsent(failure);
    this.client.expire(() => this.#explainDelay());
    // After a hot reload, new calls wait for the migration (R14).
    if ((this.client.published?.version ?? 0) >= this.#definition.version) this.client.send(chosen);
  }

  get #chosenCoordinator(): string | null {
    return this.#leader && this.#directory.chooseCoordinator(this.#leader);
  }

  get #shouldCoordinate(): boolean {
    const env = this.#env;
    if (this.#chosenCoordinator !== env.self) return false;
    // The replica is polled again when a term is confirmed.
    return this.#leader !== env.self || env.hasValidTerm;
  }

  /**
   * Among devices, a member answers only the coordinator that it follows (R12). When a partition
   * heals, the other side's ballot can arrive before the election has decided the merge. Answering
   * would let that coordinator choose a fork without the verdict, and overwrite the winning side.
   */
  #shouldAnswer(from: string, request: Request): boolean {
    if (!this.#mode.canFork || from === this.#env.self) return true;
    const isSameSide = request.type !== 'prepare' || request.leader === this.#leader;
    return isSameSide && from === this.#chosenCoordinator;
  }

  #coordinate(leader: string): void {
    const env = this.#env;
    if (this.#coordinator?.hasCommitted) this.#failedBallots = 0;
    if (!this.#coordinator || this.#coordinator.end) {
      // Back off, or two members that both believe they coordinate would keep preempting each other.
      if (!env.isDue(this.#nextBallotAt)) return;
      this.#nextBallotAt = env.now() + BALLOT_BACKOFF_MS * Math.min(this.#failedBallots++, 10);
      const ballot = createBallot(++this.#highestBallotNumber, env.self);
      const context = { env, mode: this.#mode, ballot, definition: () => this.#definition };
      const isMerging = this.#coordinator?.end === 'merging';
      this.#coordinator = new Coordinator(context, this.#acceptor.history, isMerging);
    }
    try {
      this.#coordinator.poll(this.#directory.replicas, leader);
      if (this.#coordinator.end) env.wakeAt(env.now());
    } catch (error) {
      if (!(error instanceof DoyenError)) throw error;
      this.#reportVersionError(error);
    }
  }

  #follow(coordinator: string): void {
    const env = this.#env;
    const { promised } = this.#acceptor;
    // An idle coordinator would never find out that this member has promised another one (R1).
    if (ownerOf(promised) !== coordinator && this.#nackRetry.attempt())
      env.send(coordinator, { type: 'nack', ballot: promised });
  }

  /** Publishes the newest snapshot that is known to be committed (R4). */
  #learn({ ballot, committed, time }: Message<'accept'>): void {
    const { history } = this.#acceptor;
    if (history?.head.ballot !== ballot) return;
    if (ownerOf(ballot) === this.#chosenCoordinator) this.#isDefeated = false;
    // The message that spent the least time in transit gives the best reading.
    const known = this.#clock.ballot === ballot ? this.#clock.offset : -Infinity;
    this.#clock = { ballot, offset: Math.max(known, time - this.#env.now()) };
    const snapshot = [history.head, history.previous].find(
      (each) => each?.ballot === ballot && each.step <= committed,
    );
    this.#committed = snapshot ?? this.#committed;
    this.#publishCommitted();
  }

  #publishCommitted(): void {
    const snapshot = this.#committed;
    if (!snapshot || !this.#canPublish(snapshot)) return;
    const code = this.#disqualification?.code;
    if (snapshot.version > this.#definition.version) {
      if (code !== 'outdated-version')
        this.#reportVersionError(outdatedError(this.#definition, snapshot.version));
    } else if (code && code !== 'storage-corrupt') this.#requalify();
    this.client.publish(snapshot);
  }

  #canPublish(snapshot: Snapshot): boolean {
    const { published } = this.client;
    if (compareStamps(snapshot, stampOf(published)) <= 0) return false;
    // New code never sees a value that has not been migrated (R14).
    if (snapshot.version < this.#definition.version) return false;
    // Among devices, being ready means that the state would survive on this member.
    return published !== null || !this.#mode.canFork || hasVoter(snapshot.voters, this.#env.self);
  }

  #reportVersionError(error: DoyenError): void {
    const code = error.code === 'migration-failed' ? error.code : 'outdated-version';
    this.disqualify(error);
    this.#env.fault(code, error.message, error.cause);
  }

  #requalify(): void {
    this.#disqualification = null;
    this.#directory.advertise(this.#definition.version);
  }

  #explainDelay(): string {
    if (this.failure) return this.failure.message.replace(/\.$/, '');
    if (!this.#leader) return 'The cluster has no leader';
    const coordinator = this.#chosenCoordinator;
    const { version } = this.#definition;
    if (!coordinator || (this.#directory.profileOf(coordinator)?.version ?? version) < version)
      return `No candidate has called replicated() with version ${version} of this state`;
    return this.#mode.stallHint;
  }
}

const BALLOT_BACKOFF_MS = 100;
