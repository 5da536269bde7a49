import { FaultWarnings, SYSTEM_CLOCK, within } from '@doyen/core/internal';
import { attempt, CLOSE } from '@doyen/core/internal/network';
import type { ServerSocket } from '@doyen/core/websocket';
import { JournalDeadline } from '../replicated/runtime/journal-deadline.ts';
import { DELETED, RESTARTING } from '../transport/room-protocol.ts';
import { ChangeReporter } from './changes.ts';
import { JobLeases } from './job-leases.ts';
import { joinAsMember, type Member, type MemberListener } from './member.ts';
import { type MemoryRequest, type MemoryShare, OUT_OF_MEMORY, VISITOR_BYTES } from './memory.ts';
import { NO_ROOM, reporterOf } from './options.ts';
import { type AcquireRoom, NO_QUEUES, type Ownership, withStorageLimits } from './ownership.ts';
import type { RoomScheduler } from './scheduler.ts';
import {
  canAuthorize,
  selectForCapacityEviction,
  selectForMemoryEviction,
  selectForQuotaEviction,
} from './shares.ts';
import type { AnyOptions, DeleteOptions, RoomChange, RoomErrorContext } from './types.ts';
import {
  applyOriginPolicy,
  originError,
  publicNameOf,
  type UpgradeRequest,
} from './upgrade-request.ts';
import { Vacancy } from './vacancy.ts';
import { Visitor } from './visitor.ts';

/** What the rooms of a Node process share. */
export interface SharedResources {
  readonly scheduler: RoomScheduler;
  /** @throws if the process has no memory for the room. */
  reserveMemory(request: MemoryRequest): MemoryShare;
}

/**
 * Admits the visitors of one room, and runs the server's node while there are any. A room without
 * visitors must end up with no timers, because a timer keeps a Durable Object running and billed.
 */
export class RoomSupervisor {
  readonly #options: AnyOptions;
  readonly #acquireRoom: AcquireRoom;
  readonly #scheduler: RoomScheduler | undefined;
  readonly #reserveMemory: SharedResources['reserveMemory'] | undefined;
  readonly #warnings = new FaultWarnings();
  readonly #report: (error: unknown, context?: RoomErrorContext) => void;
  readonly #changes: ChangeReporter<RoomChange<object>> | undefined;
  readonly #visitors = new Map<ServerSocket, Visitor>();
  readonly #jobLeases = new JobLeases();
  /** Kept when the node is replaced, so that each attempt to open a slow room gets more time. */
  readonly #deadline = new JournalDeadline(SYSTEM_CLOCK);
  /** Identifies the room to `onError`. The name is unknown until a valid ticket has arrived. */
  #context = NO_ROOM;
  /** The principal that sent the latest message, and is blamed if the node reports a violation. */
  #sender = '';
  #member: Member | null = null;
  /** Kept after the node has left, while `onChange` still has to report the last change. */
  #ownership: Ownership | null = null;
  /** Kept for as long as `#ownership`, because that change has the room's value. */
  #memory: MemoryShare | undefined;
  /** The last operation in the queue of `#runExclusive()`. */
  #lastExclusive: Promise<unknown> = Promise.resolve();
  /** How many operations in that queue are waiting or running. */
  #exclusiveCount = 0;
  /** Set while the node runs without visitors. */
  #vacancy: Vacancy | null = null;

  constructor(options: AnyOptions, acquireRoom: AcquireRoom, shared?: SharedResources) {
    this.#options = options;
    this.#acquireRoom = acquireRoom;
    this.#scheduler = shared?.scheduler;
    this.#reserveMemory = shared?.reserveMemory;
    const report = reporterOf(options);
    this.#report = (error, context = this.#context) => report(error, context);
    this.#changes = options.onChange && new ChangeReporter(options.onChange, this.#report);
  }

  /** Whether nothing would be lost by replacing this with a new supervisor. */
  get isEmpty(): boolean {
    if (this.#ownership || this.#changes?.reporting || this.#deadline.isExtended) return false;
    return this.#visitors.size === 0 && this.#exclusiveCount === 0 && this.#jobLeases.isEmpty;
  }

  /** Whether the room's state is in memory. */
  get isOpen(): boolean {
    return this.#member !== null;
  }

  /** Adds a socket. The caller must pass its events to `onMessage()` and `onClose()`. */
  accept(socket: ServerSocket, roomId: string, upgrade: UpgradeRequest): void {
    if (!this.#ensureCapacity()) {
      socket.close(CLOSE.full, 'full');
      return;
    }

    const { authorize, origins, trustMembers = false } = this.#options;
    const { client, isOriginAllowed } = applyOriginPolicy(roomId, upgrade, origins);
    const visitor: Visitor = new Visitor(socket, client, {
      isOriginAllowed,
      authorize,
      trustsMembers: trustMembers,
      onTicket: (cluster) => {
        this.#context = Object.freeze({ roomId, cluster: publicNameOf(roomId, cluster) });
        if (!isOriginAllowed) this.#warn(originError(upgrade, origins), NO_ROOM);
      },
      canAuthorize: () => canAuthorize(visitor, this.#visitorsAt('authorizing')),
      mayRunJob: (inquiry) => this.#jobLeases.grant(inquiry, this.#member),
      onBuffered: () => {
        const evicted = selectForMemoryEviction(this.#visitorsAt('admitted'));
        evicted?.close(CLOSE.flood, 'too many unfinished messages');
      },
      onAdmitted: (cluster) => this.#onAdmitted(visitor, roomId, cluster),
      onViolation: (detail) => this.#reportViolation(visitor.principal, detail),
      onGone: () => {
        this.#visitors.delete(socket);
        // Refused clients must not keep the member running.
        if (visitor.stage === 'admitted') this.#closeIfEmpty();
      },
      onError: this.#report,
    });

    this.#visitors.set(socket, visitor);
  }

  /** @param onHandled - Called when the message leaves the scheduler's queue. */
  onMessage(socket: ServerSocket, data: string | ArrayBuffer, onHandled?: () => void): void {
    const visitor = this.#visitors.get(socket);
    this.#receive(visitor, () => {
      onHandled?.();
      if (visitor) {
        visitor.onMessage(data);
      } else {
        // Cloudflare keeps sockets open when it evicts a Durable Object from memory. The new object
        // knows nothing about this one, so the page has to reconnect.
        attempt(() => socket.close(CLOSE.left, 'restarted'));
      }
    });
  }

  onClose(socket: ServerSocket, code: number = CLOSE.left): void {
    const visitor = this.#visitors.get(socket);
    // A page that unloads sends its last calls and then closes the socket. The close waits in the
    // same queue as those calls, or they would be dropped.
    this.#receive(visitor, () => visitor?.close(code === CLOSE.done ? code : CLOSE.left));
  }

  /** The platform has refused what the socket sent, for example because it was too large. */
  onInvalid(socket: ServerSocket, reason: string, code: number = CLOSE.malformed): void {
    this.#visitors.get(socket)?.close(code, reason);
  }

  removeMembers(user: string | undefined): void {
    for (const visitor of this.#visitorsAt('admitted')) {
      if (user === undefined || visitor.user === user) visitor.close(CLOSE.removed, 'removed');
    }
    // A running `authorize` may have read the user's permission before the application revoked it.
    // Make those visitors reconnect, so that they are checked again.
    for (const visitor of this.#visitorsAt('authorizing')) {
      visitor.close(CLOSE.expired, 'access changed');
    }
  }

  /** Removes everyone and gives up the room, so that another instance can delete it. */
  async vacate(): Promise<void> {
    this.#dismissVisitors();
    await Promise.all([this.#changes?.drain(), this.#stop('deleted', 0)]);
  }

  /** Resolves to `false`, and deletes nothing, if another instance has the room. */
  deleteRoom(options: DeleteOptions): Promise<boolean> {
    this.#dismissVisitors();
    const drained = this.#changes?.drain();

    return this.#runExclusive(async () => {
      try {
        const member = this.#detach('deleted');
        await member?.forget().finally(member.leave);
        await drained;

        const ownership = await this.#reacquire();
        await ownership?.erase(options);
        return ownership !== null;
      } finally {
        await this.#release();
      }
    });
  }

  /** Closes the room for a shutdown. Pages reconnect to another instance, or after the restart. */
  close(): Promise<void> {
    for (const visitor of this.#visitors.values()) visitor.close(CLOSE.unavailable, RESTARTING);
    return this.#stop(RESTARTING, CLOSING_MS);
  }

  /**
   * Pages that are waiting for a damaged room may have its last copies, which they would forget if
   * they were removed. They reconnect instead, and then find a marker, or a room to refill (D6b).
   */
  #dismissVisitors(): void {
    const waiting = this.#member ? [] : this.#visitorsAt('admitted');
    for (const visitor of waiting) visitor.close(CLOSE.expired, 'access changed');
    this.removeMembers(undefined);
  }

  /**
   * Handles a socket's event, through its principal's queue if the platform has a scheduler. A
   * socket that has not been admitted skips the queue, because it can only send one short ticket.
   */
  #receive(visitor: Visitor | undefined, handle: () => void): void {
    if (visitor?.stage !== 'admitted') {
      handle();
      return;
    }
    const job = (): void => {
      this.#sender = visitor.principal;
      handle();
    };
    if (this.#scheduler) this.#scheduler.receive(visitor.principal, job);
    else job();
  }

  #reportViolation(principal: string, detail: string): void {
    // The detail can quote the visitor, who must not be able to add lines to the log.
    const message = `Dropped a message from ${principal}: ${JSON.stringify(detail)}. If that continues, deny this visitor in authorize and call removeMembers().`;
    this.#warn(Object.assign(new Error(message), { code: 'violation' }));
  }

  /** Reports, at a bounded rate, an error that a visitor can cause again and again. */
  #warn(error: Error & { readonly code: string }, context = this.#context): void {
    if (this.#warnings.admit(error, Date.now())) this.#report(error, context);
  }

  /**
   * Returns whether the room can take another socket. A full room first evicts one that has sent no
   * ticket, because anyone could otherwise fill it with idle sockets and lock its users out.
   */
  #ensureCapacity(): boolean {
    const isFull = () => this.#visitors.size >= MAX_VISITORS;
    if (isFull()) selectForCapacityEviction(this.#visitorsAt('arrived'))?.close(CLOSE.full, 'full');
    return !isFull();
  }

  #onAdmitted(visitor: Visitor, roomId: string, cluster: string): void {
    const evicted = selectForQuotaEviction(visitor, this.#visitorsAt('admitted'));
    evicted?.close(CLOSE.full, 'too many sockets of this user or address');
    if (this.#memory) this.#memory.isVacant = false;
    this.#runExclusive(() => this.#link(visitor, roomId, cluster)).catch((error) => {
      visitor.close(CLOSE.unavailable, Object(error).code === OUT_OF_MEMORY ? NO_MEMORY : FAILED);
      this.#report(error);
    });
  }

  /** Connects an admitted visitor to the server's node, and first opens the room if necessary. */
  async #link(visitor: Visitor, roomId: string, cluster: string): Promise<void> {
    if (visitor.isClosed) return;

    // The scheduler limits how many rooms a principal opens at a time, so the socket may have
    // closed by the time that this runs.
    const open = async () => (visitor.isClosed ? null : this.#join(visitor, roomId, cluster));
    if (!this.#member) {
      const opening = this.#scheduler ? this.#scheduler.open(visitor.principal, open) : open();
      this.#member = await opening;
      this.#memory?.onLoaded();
    }

    if (!this.#member) {
      // With this close code, the page reconnects without reporting a fault. Its new socket is then
      // forwarded to the instance that owns the room.
      visitor.close(CLOSE.expired, 'another instance has the room');
    } else if (!visitor.isClosed) {
      visitor.pass = this.#member.pass;
      this.#member.accept(visitor);
      this.#memory?.add(VISITOR_BYTES);
    }
    // The new visitor needs time to join the node, so an earlier wait starts over.
    this.#endVacancy();
    this.#closeIfEmpty();
  }

  async #join({ principal }: Visitor, roomId: string, cluster: string): Promise<Member | null> {
    const ownership = await this.#reacquire(cluster);
    if (!ownership) return null;

    const push = this.#changes?.begin(ownership.verify);
    const name = publicNameOf(roomId, cluster);
    const listener: MemberListener = {
      onChange: (value) => push?.({ roomId, cluster: name, value }),
      onMembersChange: () => this.#closeIfEmpty(),
      onFailure: () => void this.#stop(FAILED, 0),
      onError: this.#report,
      onFault: (error) => this.#warn(error),
      onViolation: (detail) => this.#reportViolation(this.#sender, detail),
      admits: this.#reserveMemory && ((json) => this.#memory?.admits(json) ?? false),
    };

    try {
      if (await ownership.isDeleted()) {
        this.#warn(Object.assign(new Error(STAYS_DELETED), { code: 'removed' }));
        for (const each of this.#visitorsAt('admitted')) each.close(CLOSE.removed, DELETED);
        await this.#release();
        return null;
      }

      this.#memory = this.#reserveMemory?.({
        roomId,
        principal,
        weigh: () => (this.#member?.weigh() ?? 0) + VISITOR_BYTES * this.#visitors.size,
        onEvicted: (error) => {
          this.#report(error);
          void this.#stop(NO_MEMORY, CLOSING_MS);
        },
      });
      const store = this.#memory?.watch(ownership.store) ?? ownership.store;
      return await joinAsMember(cluster, store, this.#options, listener, this.#scheduler?.schedule);
    } catch (thrown) {
      // The node takes a load that was refused for a failure of the storage.
      const error = this.#memory?.error ?? thrown;
      // Another instance may be able to open the room, for example with a newer `version`.
      await this.#release();
      throw error;
    }
  }

  /**
   * Releases the room and acquires it again. A write that timed out for the previous node may still
   * be pending. With a new ownership for each node, the database can reject that write.
   */
  async #reacquire(cluster?: string): Promise<Ownership | null> {
    await this.#release();
    const queues = this.#scheduler ?? NO_QUEUES;
    const deadline = this.#deadline;
    const onLost = () => void this.#stop('the room has moved', 0);
    const ownership = await queues.useStorage(() =>
      this.#acquireRoom({ cluster, deadline, onLost }),
    );
    this.#ownership = ownership && withStorageLimits(ownership, queues, deadline);
    return this.#ownership;
  }

  async #release(): Promise<void> {
    const ownership = this.#ownership;
    this.#ownership = null;
    this.#changes?.end();
    this.#memory?.release();
    this.#memory = undefined;
    await ownership?.release().catch(this.#report);
  }

  /**
   * Schedules the room to close if it has no visitors. Counting sockets is not enough, because a
   * device that loses its network leaves its socket open. The node still evicts it from the roster.
   */
  #closeIfEmpty(): void {
    const member = this.#member;
    const hasVisitors = this.#visitorsAt('admitted').length > 0;
    // Not `isAlone`, which is also true while the first visitor is joining.
    if (this.#memory) this.#memory.isVacant = !hasVisitors;

    if (member && (member.isAlone || !hasVisitors)) {
      this.#vacancy ??= new Vacancy(member, () => void this.#stop('idle', LAST_CHANGE_MS));
    } else {
      this.#endVacancy();
    }
  }

  #endVacancy(): void {
    this.#vacancy?.cancel();
    this.#vacancy = null;
  }

  /**
   * Stops the node and releases the room. Remaining visitors reconnect, which starts a new node.
   *
   * @param waitMs - How long `onChange` gets to report the last change before the release.
   */
  async #stop(reason: string, waitMs: number): Promise<void> {
    await this.#runExclusive(async () => this.#detach(reason)?.leave()).catch(this.#report);
    if (reason === RESTARTING) this.#changes?.flush();
    await within(waitMs, this.#changes?.reporting, { clock: SYSTEM_CLOCK });
    await this.#runExclusive(async () => {
      // A visitor may have reopened the room during the wait, and the new node needs its ownership.
      if (!this.#member) await this.#release();
    });
  }

  /**
   * Disconnects the admitted visitors, and returns the node for the caller to stop. The sockets
   * must close first: a page that received the node's leave message would treat the server as
   * having left the room, instead of as unreachable.
   */
  #detach(reason: string): Member | null {
    const member = this.#member;
    this.#member = null;
    this.#endVacancy();
    for (const visitor of this.#visitorsAt('admitted')) visitor.close(CLOSE.unavailable, reason);
    return member;
  }

  #visitorsAt(stage: Visitor['stage']): Visitor[] {
    return [...this.#visitors.values()].filter((visitor) => visitor.stage === stage);
  }

  /**
   * Runs `work` after all earlier such work has settled. Joining, leaving and deleting go through
   * this queue, because the storage would have two writers if they overlapped.
   */
  #runExclusive<T>(work: () => Promise<T>): Promise<T> {
    this.#exclusiveCount += 1;
    const result = this.#lastExclusive.then(work, work).finally(() => {
      this.#exclusiveCount -= 1;
    });
    this.#lastExclusive = result;
    return result;
  }
}

const STAYS_DELETED =
  'A page has tried to enter a deleted room, which stays closed. Give a new room a new name. To open this one again, call deleteRoom(roomId, { refill: true }), which lets pages restore their copies.';
const NO_MEMORY = 'the server has no memory for this room';
const FAILED = "the room failed: see the server's log";
/**
 * How long a failing `onChange` is retried after the room has closed. That covers a restart of the
 * application's database. Without a limit, a hook that always throws would keep every room in
 * memory.
 */
const LAST_CHANGE_MS = 600_000;
/**
 * How long a shutdown waits for `onChange`. Pages continue without the server after 6 s, so this
 * wait and their reconnection backoff together must be shorter than that.
 */
const CLOSING_MS = 3000;
const MAX_VISITORS = 256;
