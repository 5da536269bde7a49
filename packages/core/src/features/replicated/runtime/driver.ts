import { DoyenError } from '../../../base/error.ts';
import type { FaultCode } from '../../../base/fault.ts';
import type { Journal } from '../../../base/journal.ts';
import type { Member } from '../../../base/member.ts';
import { formatValue } from '../../../base/validation.ts';
import type { InspectedReplica } from '../../../node/inspection.ts';
import type { DoyenNode } from '../../../node/node.ts';
import type { Topology } from '../../../node/topology.ts';
import { indexedDbJournal } from '../../../store/indexed-db-journal.ts';
import { replyTo } from '../protocol/acceptor.ts';
import { ownerOf } from '../protocol/ballot.ts';
import type { Definition } from '../protocol/definition.ts';
import { ReplicaDirectory } from '../protocol/directory.ts';
import { type Environment, type Rollback, SHARED_STORAGE } from '../protocol/environment.ts';
import type { Message, Request } from '../protocol/messages.ts';
import { DevicesMode } from '../protocol/modes/devices.ts';
import { quorumMode, tabsMode } from '../protocol/modes/durable.ts';
import type { Mode } from '../protocol/modes/mode.ts';
import { Replica } from '../protocol/replica.ts';
import { lastIndexOf } from '../protocol/snapshot.ts';
import type { Json } from '../value/json.ts';
import { Loop } from './loop.ts';
import { reportViolation, sendPacket } from './network.ts';
import { JournalStorage, memoryStorage, type Storage, type StorageListener } from './storage.ts';

export interface DriverListener {
  onPublish(value: Json, rollback: Rollback | null): void;
  /** Called repeatedly while the state cannot become ready. */
  onFailure(error: DoyenError): void;
}

/** Connects one replica to its node's network, clock and storage. */
export class ReplicaDriver implements Environment {
  readonly name: string;
  readonly self: string;
  readonly loop: Loop;
  readonly directory: ReplicaDirectory;
  readonly replica: Replica;
  device = '';
  listener: DriverListener | undefined;
  /** Set once the node has left or failed. */
  closed: DoyenError | null = null;
  readonly #node: DoyenNode;
  readonly #ownStorage: Storage;
  readonly #sharedStorage: Storage | null;
  /** The directory's `changeCount` when the handover policy was last prompted. */
  #reviewedChanges = 0;

  /** @param departed - Instances that are known to have left or crashed. */
  constructor(node: DoyenNode, definition: Definition, departed: ReadonlySet<string>) {
    const { host, topology, leader } = node.engine;
    this.#node = node;
    this.name = definition.name;
    this.self = node.instance;
    this.#ownStorage = this.#createOwnStorage(topology);
    this.#sharedStorage =
      topology.kind === 'tabs'
        ? this.#createSharedStorage(topology.journal ?? indexedDbJournal)
        : null;
    this.directory = new ReplicaDirectory(this);
    this.replica = new Replica(
      this,
      this.directory,
      this.#createMode(topology, departed),
      definition,
    );
    this.replica.onLeaderChange(leader?.instance ?? null, false);
    this.loop = new Loop(host, () => {
      this.replica.poll();
      const { failure } = this.replica;
      if (failure) this.listener?.onFailure(failure);
      this.#reviewHandover();
    });
  }

  start(device: string): void {
    this.device = device;
    this.loop.start();
  }

  close(error: DoyenError): void {
    this.closed = error;
    this.loop.stop();
    this.#ownStorage.close();
    this.#sharedStorage?.close();
    this.replica.client.rejectAll(error);
    this.listener?.onFailure(error);
  }

  receive(from: string, message: Message): void {
    this.loop.push(() => {
      try {
        this.replica.receive(from, message);
      } catch (error) {
        reportViolation(this.#node, from, error);
      }
    });
  }

  /** The members whose code is newer than this one's, newest first. */
  get upgradedMembers(): Member[] {
    const versionOf = ({ instance }: Member) => this.directory.profileOf(instance)?.version ?? -1;
    return this.members
      .filter((member) => versionOf(member) > this.replica.version)
      .sort((a, b) => versionOf(b) - versionOf(a));
  }

  /** Whether this member's code can run the state and that of `member` cannot, or may not. */
  isAheadOf({ instance }: Member): boolean {
    const profile = this.directory.profileOf(instance);
    // A member that has not opened the state has no work that depends on it.
    if (profile === null || this.replica.isOutdated) return false;
    return (profile?.version ?? -1) < this.replica.version;
  }

  inspect(): InspectedReplica {
    const { published, pendingCount } = this.replica.client;
    const leader = this.#node.leadership.current;
    const coordinator = leader && this.directory.chooseCoordinator(leader.instance);
    return {
      name: this.name,
      coordinator: (coordinator && this.#findMember(coordinator)?.id) ?? null,
      version: published?.version ?? null,
      committedActions: published ? lastIndexOf(published) : 0,
      pendingActions: pendingCount,
    };
  }

  // Environment

  get members(): readonly Member[] {
    return this.#node.members;
  }

  get hasValidTerm(): boolean {
    return this.#node.engine.validUntil() > 0;
  }

  now(): number {
    return this.#node.engine.host.now();
  }

  wallNow(): number {
    return this.#node.engine.host.wallNow();
  }

  wakeAt(time: number): void {
    this.loop.wakeAt(time);
  }

  isDue(time: number): boolean {
    if (this.now() >= time) return true;
    this.wakeAt(time);
    return false;
  }

  send(to: string, message: Message): void {
    if (to === this.self) return this.receive(to, message);
    if (to === SHARED_STORAGE) return this.#sharedStorage?.submit(message as Request);
    const member = this.#findMember(to);
    if (member) sendPacket(this.#node, member, this.name, message);
  }

  store(request: Request): void {
    this.#ownStorage.submit(request);
  }

  publish(value: Json, rollback: Rollback | null): void {
    this.listener?.onPublish(value, rollback);
  }

  fault(code: FaultCode, message: string, cause?: unknown): void {
    this.#node.featureHost.fault(code, message, cause);
  }

  /** A poll follows every action, so the policy is prompted only if a member's profile has changed. */
  #reviewHandover(): void {
    if (this.#reviewedChanges === this.directory.changeCount) return;
    this.#reviewedChanges = this.directory.changeCount;
    this.#node.featureHost.handover.review();
  }

  // Setup

  #createMode(topology: Topology, departed: ReadonlySet<string>): Mode {
    if (topology.kind === 'tabs') return tabsMode();
    if (topology.kind === 'quorum') return quorumMode(this, topology.voterIds);
    const isLost = (instance: string) =>
      topology.isAway(instance) && this.#findMember(instance)?.status === 'suspect';
    return new DevicesMode(this, this.directory, {
      isGone: (instance) => departed.has(instance) || isLost(instance),
      isDiscovering: topology.isDiscovering,
    });
  }

  #createOwnStorage(topology: Topology): Storage {
    const listener: StorageListener = {
      onStored: (request, state) => this.loop.push(() => this.replica.onStored(request, state)),
      onInvalid: this.#onInvalid,
    };
    if (topology.kind !== 'quorum' || !topology.store)
      return memoryStorage(topology.kind === 'devices' ? this.self : null, listener);
    const open = topology.store.journal?.bind(topology.store);
    if (!open) {
      throw new DoyenError(
        'unsupported',
        "replicated(): this node's store has no journal() method. Implement it, or use a store from @doyen/core/store.",
      );
    }
    let journalCount = 0;
    return new JournalStorage({
      ...listener,
      open: () => open(`${this.#node.cluster}\n${this.#node.id}\n${this.name}`),
      createVoter: () => `${this.self}.${++journalCount}`,
      now: () => this.now(),
      onFailure: (code, cause) => this.#reportStorageError(code, cause),
    });
  }

  #createSharedStorage(open: (key: string) => Journal): Storage {
    return new JournalStorage({
      open: () => open(`${this.#node.cluster}\n${this.name}`),
      createVoter: () => SHARED_STORAGE,
      now: () => this.now(),
      onStored: (request, state) => this.receive(SHARED_STORAGE, replyTo(request, state)),
      onInvalid: this.#onInvalid,
      onFailure: (code, cause) => {
        const error = this.#reportStorageError(code, cause);
        if (code === 'storage-corrupt') this.loop.push(() => this.replica.disqualify(error));
      },
    });
  }

  #reportStorageError(code: 'storage-failed' | 'storage-corrupt', cause: unknown): DoyenError {
    const problem =
      code === 'storage-failed'
        ? 'failed and will be retried. Check that the storage is not full or blocked.'
        : 'is damaged and was left untouched. Inspect it, then delete it and restart the node.';
    const message = `The journal of ${formatValue(this.name)} ${problem} ${String(cause)}`;
    if (!this.closed) this.fault(code, message, cause);
    return new DoyenError(code, message, { cause });
  }

  readonly #onInvalid = (request: Request, error: unknown): void =>
    reportViolation(this.#node, ownerOf(request.ballot), error);

  #findMember(instance: string): Member | undefined {
    return this.members.find((member) => member.instance === instance);
  }
}
