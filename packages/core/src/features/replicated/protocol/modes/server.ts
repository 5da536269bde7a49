// A room with a server (ADR 29). The server's journal is the only voter, so what it commits is final.
// Without the server, devices fork as in any room, and their calls are replayed when it returns.
import { SERVER_ID } from '../../../../base/member.ts';
import { compareStamps, NO_STAMP, type Stamp, stampOf } from '../ballot.ts';
import type { ReplicaDirectory } from '../directory.ts';
import type { Environment } from '../environment.ts';
import { type LogRetention, nextChunkOf } from '../log.ts';
import { isRequest, type Message } from '../messages.ts';
import type { Header, OpenSnapshot, Snapshot } from '../snapshot.ts';
import { hasVoter, type VoterSet } from '../voters.ts';
import { DevicesMode } from './devices.ts';
import { compareStakes } from './forks.ts';
import {
  type Choice,
  isLargeForNetwork,
  type Mode,
  type ReplicaView,
  type Report,
  type Survey,
} from './mode.ts';

/** The server's side. It always coordinates, and trusts its visitors with nothing but calls (D20, D21). */
export class ServerMode implements Mode {
  readonly keepsLog = true;
  readonly canCoordinate = true;
  readonly stallHint = "Check the server's storage";
  readonly smallUpdateBytes = 0;
  readonly firstCallsMs = 0;
  readonly isLarge = isLargeForNetwork;
  readonly compareHistories = compareConfirmations;
  readonly appoint = () => this.#env.self;
  readonly isLearner = (instance: string) => instance !== this.#env.self;
  readonly desiredVoters = () => SERVER_VOTERS;
  readonly logRetention = () => 'recent' as const;
  readonly hasQuorum = () => true;
  readonly canBeReady = () => true;
  readonly isProvisional = () => false;
  readonly shouldRecover = () => false;
  /** Only the wall clock knows how long the server has been asleep. */
  readonly minTime = () => this.#env.wallNow();
  readonly #env: Environment;
  readonly #directory: ReplicaDirectory;
  /** Whether no call has succeeded, so that a visitor's history can replace the server's. */
  #isUnused = false;
  #version = 0;

  constructor(env: Environment, directory: ReplicaDirectory) {
    this.#env = env;
    this.#directory = directory;
  }

  poll({ head, version }: ReplicaView): void {
    this.#isUnused = head?.stake === 0;
    this.#version = version;
  }

  admits(from: string, message: Message): boolean {
    if (from === this.#env.self) return true;
    // A visitor that voted in the server's name could commit a step before it is saved.
    if ('voter' in message) return message.voter !== SERVER_ID;
    return message.type === 'fetched' ? this.#isUnused : FROM_VISITORS.includes(message.type);
  }

  acceptors(_replicas: readonly string[], isRecovering: boolean): readonly string[] {
    // Recovery resumes the state's clock from the promises, so a visitor's could fire every timer.
    return isRecovering && !this.#isUnused ? [this.#env.self] : this.#directory.likelyReplicas;
  }

  choose({ reports, startedAt, isMerging }: Survey): Choice | null {
    const header = reports.find(({ voter }) => voter === SERVER_ID)?.header;
    if (header === undefined) return null;
    if (header === null) return { header, forkVoters: SERVER_VOTERS };
    // The server's own promise comes first, so it would never see the history that caused this ballot.
    const isAnswerExpected = isMerging && reports.length < this.acceptors([], true).length;
    if (isAnswerExpected && !this.#env.isDue(startedAt + ADOPTION_MS)) return null;
    const adopted = reports
      .flatMap((report) => (this.isContender(report, header) && report.header) || [])
      .sort(compareConfirmations)
      .at(-1);
    if (!adopted) return { header };
    return { header: adopted, forkVoters: SERVER_VOTERS, amend: () => ({ provisional: null }) };
  }

  /** This is how a room that gains a server keeps its state (D23). */
  isContender({ header }: Report, head: Header): boolean {
    if (head.stake > 0 || !header || header.version > this.#version) return false;
    return header.stake > 0 && Math.max(header.stake, header.index, header.step) < FORGED_COUNT;
  }
}

/**
 * A device's side. It follows a server whenever one has the state, even if it was not told to expect one,
 * as during a rollout (D25). With no server present or expected, this is exactly `DevicesMode`.
 */
export class VisitorMode extends DevicesMode {
  /** Since when the server has been suspected or absent, or `Infinity`. */
  #missingSince = Infinity;
  #isSettling = false;
  /** Why this page can only wait for the server, and when to report that. */
  #wait: { readonly reason: string; reportAt: number } | null = null;

  override poll({ head, version, unsettled, hasBacklog }: ReplicaView): void {
    const { env } = this;
    this.#isSettling = hasBacklog || unsettled.some(({ voters }) => !isConfirmed(voters));
    if (!env.expectsServer) return;
    this.#missingSince = this.#server ? Infinity : Math.min(this.#missingSince, env.now());
    // As coordinator, this page would migrate the state or create an empty one (D22a, D24).
    let reason: string | undefined;
    if (head && head.version < version) reason = newerPage(version, head.version);
    else if (!head && this.#isOutage) reason = NO_COPY;
    if (reason !== this.#wait?.reason)
      this.#wait = reason ? { reason, reportAt: env.now() + (head ? REPORT_MS : 0) } : null;
    if (!this.#wait || !env.isDue(this.#wait.reportAt)) return;
    this.#wait.reportAt = Infinity;
    env.fault('awaiting-server', `joinRoom(): ${reason}.`);
  }

  override get canCoordinate(): boolean {
    return this.#wait === null;
  }

  override get stallHint(): string {
    if (!this.env.expectsServer) return super.stallHint;
    return this.#wait?.reason ?? "Check whether this device can reach the room's server";
  }

  override appoint(leader: string | null): string | null | undefined {
    const server = this.#server;
    if (server || !this.env.expectsServer) return server;
    // A member that has lost most of the others keeps its leader for 20 s (M10a), which is too long to wait.
    const candidates = this.env.members
      .filter(({ status, candidate }) => status === 'alive' && candidate)
      .map(({ instance }) => instance);
    const first = leader && candidates.includes(leader) ? leader : candidates.sort()[0];
    const chosen = first ? this.directory.chooseCoordinator(first) : null;
    // Following needs no wait, because another device coordinates only once it has waited itself.
    return chosen === this.env.self && !this.#isOutage ? null : chosen;
  }

  override admits(from: string, message: Message, leader: string | null): boolean {
    const appointed = isRequest(message) ? this.appoint(leader) : undefined;
    return appointed === undefined ? super.admits(from, message, leader) : from === appointed;
  }

  override choose(survey: Survey): Choice | null {
    const choice = super.choose(survey);
    if (!choice?.header) return this.env.expectsServer ? null : choice;
    if (!isConfirmed(choice.header.voters)) return choice;
    const amend = (found: Snapshot) => ({
      base: { ...lastConfirmed(found), chunk: nextChunkOf(found.log) },
    });
    return { ...choice, amend };
  }

  /** In a room that has given up its server, the last visitor of that server must not beat later work. */
  override compareHistories(a: Header, b: Header): number {
    const hasServer = this.env.expectsServer || this.#server;
    return hasServer ? compareConfirmations(a, b) : super.compareHistories(a, b);
  }

  override isProvisional(voters: readonly VoterSet[]): boolean {
    if (isConfirmed(voters)) return this.#isSettling;
    return this.env.expectsServer || super.isProvisional(voters);
  }

  /** Whatever a device runs will have to be replayed on the server (R13b). */
  override logRetention(snapshot: OpenSnapshot): LogRetention {
    if (!this.env.expectsServer) return super.logRetention(snapshot);
    return { fromChunk: snapshot.base?.chunk ?? 0 };
  }

  override hasQuorum(voters: readonly VoterSet[], instances: readonly string[]): boolean {
    return isConfirmed(voters) || super.hasQuorum(voters, instances);
  }

  override canBeReady(voters: readonly VoterSet[]): boolean {
    return isConfirmed(voters) || super.canBeReady(voters);
  }

  /** Every fork loses to the server, so waiting for a majority of devices would make no call safer. */
  protected override get awaitsMissingVoters(): boolean {
    return !this.env.expectsServer;
  }

  /** The server's instance, if it is responsive. It has only the room's state, and a node can have others. */
  get #server(): string | undefined {
    const { members, expectsServer } = this.env;
    const server = members.find(({ id, status }) => id === SERVER_ID && status === 'alive');
    const hasState = server && (expectsServer || this.directory.profileOf(server.instance));
    return hasState ? server.instance : undefined;
  }

  get #isOutage(): boolean {
    return this.env.isDue(this.#missingSince + OUTAGE_MS);
  }
}

const isConfirmed = (voters: readonly VoterSet[]): boolean => hasVoter(voters, SERVER_ID);

/** The server's newest snapshot in a history. One without calls does not count, because it can be replaced. */
function lastConfirmed(header: Header): Stamp {
  if (!isConfirmed(header.voters)) return stampOf(header.base);
  return header.stake > 0 ? stampOf(header) : NO_STAMP;
}

/**
 * Prefers the history that has more of what the server confirmed. By stake alone, offline work would
 * overturn a confirmed call for as long as an outage lasts, and in its device's saved copy (D20b).
 */
function compareConfirmations(a: Header, b: Header): number {
  const order = a.version - b.version || compareStamps(lastConfirmed(a), lastConfirmed(b));
  return order || compareStakes(a, b);
}

const newerPage = (version: number, stateVersion: number): string =>
  `This page is version ${version}, and waits for the room's server to migrate the state from version ${stateVersion}. Check that the Worker is reachable, and deployed with the same version`;

const NO_COPY =
  "This device has no copy of the room, so it waits for the room's server, which it cannot reach. Check the server URL, the network and the Worker's log";
const SERVER_VOTERS: VoterSet = { [SERVER_ID]: SERVER_ID };
const FROM_VISITORS: readonly Message['type'][] = ['calls', 'replay', 'nack', 'fetch-chunk'];
/** An absence of 3 s, up to 2 s until the next connection attempt, and the time to connect (D22). */
const OUTAGE_MS = 6000;
/** A newer page usually finds a newer Worker within this time, which is no fault. */
const REPORT_MS = 3000;
/** How long an unused room waits for all of its visitors to say what they have. */
const ADOPTION_MS = 5000;
/** No real history counts this far, and a counter that overflowed would make every later step invalid. */
const FORGED_COUNT = 2 ** 48;
