import { attempt, CLOSE, type ServerSocket, within } from '@doyen/core/internal';
import { type Arrival, publicNameOf, screen } from './arrival.ts';
import { ChangeReporter } from './changes.ts';
import { type Claim, type ClaimRoom, withDeadline, wrapStore } from './claim.ts';
import { joinAsMember, type Member } from './member.ts';
import { reporterOf } from './options.ts';
import { canAuthorize, displacedBy, hoarderAmong, oldestOfBusiest } from './shares.ts';
import type { AnyOptions, RoomChange } from './types.ts';
import { Visitor } from './visitor.ts';

/** Runs a member of one room while it has visitors. It then has no timers, which would keep a Durable Object billed. */
export class RoomHost {
  readonly #options: AnyOptions;
  readonly #claimRoom: ClaimRoom;
  readonly #report: (error: unknown) => void;
  readonly #changes: ChangeReporter<RoomChange<object>> | undefined;
  readonly #visitors = new Map<ServerSocket, Visitor>();
  #member: Member | null = null;
  /** Outlasts the member until its last change has been reported. */
  #claim: Claim | null = null;
  /** Joining, leaving and deleting take turns, so that the storage never has two writers. */
  #turn: Promise<unknown> = Promise.resolve();
  #turnCount = 0;
  #idleTimer: ReturnType<typeof setTimeout> | undefined;

  constructor(options: AnyOptions, claimRoom: ClaimRoom) {
    this.#options = options;
    this.#claimRoom = claimRoom;
    this.#report = reporterOf(options);
    this.#changes = options.onChange && new ChangeReporter(options.onChange, this.#report);
  }

  /** Whether nothing would be lost by replacing this with a new host. */
  get isEmpty(): boolean {
    return this.#visitors.size + this.#turnCount === 0 && !this.#claim && !this.#changes?.settled;
  }

  /** The platform then passes the socket's events to `onMessage()` and `onClose()`. */
  accept(socket: ServerSocket, room: string, arrival: Arrival): void {
    if (!this.#makeRoom()) return socket.close(CLOSE.full, 'full');
    const { authorize, origins, trustMembers = false } = this.#options;
    const { client, isOriginAllowed } = screen(room, arrival, origins);
    const visitor: Visitor = new Visitor(socket, client, {
      isOriginAllowed,
      authorize,
      trustsMembers: trustMembers,
      canAuthorize: () => canAuthorize(visitor, this.#at('authorizing')),
      onBuffered: () =>
        hoarderAmong(this.#at('admitted'))?.close(CLOSE.flood, 'too many unfinished messages'),
      onAdmitted: (cluster) => {
        displacedBy(visitor, this.#at('admitted'))?.close(
          CLOSE.full,
          'too many sockets of this user or address',
        );
        this.#inTurn(() => this.#link(visitor, room, cluster)).catch((error) => {
          visitor.close(CLOSE.unavailable, FAILED);
          this.#report(error);
        });
      },
      onGone: () => {
        this.#visitors.delete(socket);
        // Refused clients must not keep the member running.
        if (visitor.stage === 'admitted') this.#restartIdleTimer();
      },
      onError: this.#report,
    });
    this.#visitors.set(socket, visitor);
  }

  onMessage(socket: ServerSocket, data: string | ArrayBuffer): void {
    const visitor = this.#visitors.get(socket);
    if (visitor) visitor.onMessage(data);
    // The socket has outlived an eviction of its Durable Object.
    else attempt(() => socket.close(CLOSE.left, 'restarted'));
  }

  onClose(socket: ServerSocket, code: number = CLOSE.left): void {
    this.#visitors.get(socket)?.close(code === CLOSE.done ? code : CLOSE.left);
  }

  removeMembers(user: string | undefined): void {
    for (const visitor of this.#at('admitted'))
      if (user === undefined || visitor.user === user) visitor.close(CLOSE.removed, 'removed');
    // A check that is under way may predate the application's decision, so those visitors start again.
    for (const visitor of this.#at('authorizing')) visitor.close(CLOSE.expired, 'access changed');
  }

  /** Removes everyone and gives up the room, so that another instance can delete it. */
  vacate(): Promise<void> {
    this.removeMembers(undefined);
    this.#changes?.end();
    return this.#stop('deleted', 0);
  }

  /** Resolves to `false`, and deletes nothing, if another instance has the room. */
  deleteRoom(): Promise<boolean> {
    this.removeMembers(undefined);
    this.#changes?.end();
    return this.#inTurn(async () => {
      try {
        const member = this.#detach('deleted');
        await member?.forget().finally(member.leave);
        const claim = await this.#claimAgain();
        await claim?.erase();
        return claim !== null;
      } finally {
        await this.#release();
      }
    });
  }

  /** Sends every visitor to another instance, or to this one's successor. */
  close(): Promise<void> {
    for (const visitor of this.#visitors.values()) visitor.close(CLOSE.unavailable, 'restarting');
    return this.#stop('restarting', CLOSING_MS);
  }

  /** Drops a socket without a ticket if necessary, or idle clients could lock everyone out. */
  #makeRoom(): boolean {
    const isFull = () => this.#visitors.size >= MAX_VISITORS;
    if (isFull()) oldestOfBusiest(this.#at('arrived'))?.close(CLOSE.full, 'full');
    return !isFull();
  }

  async #link(visitor: Visitor, room: string, cluster: string): Promise<void> {
    if (visitor.isClosed) return;
    this.#member ??= await this.#join(room, cluster);
    // This code makes the page connect again without a fault, and it is then forwarded.
    if (!this.#member) visitor.close(CLOSE.expired, 'another instance has the room');
    else if (!visitor.isClosed) this.#member.accept(visitor);
    this.#restartIdleTimer();
  }

  async #join(room: string, cluster: string): Promise<Member | null> {
    const claim = await this.#claimAgain();
    if (!claim) return null;
    const push = this.#changes?.begin(claim.verify);
    const name = publicNameOf(room, cluster);
    try {
      return await joinAsMember(cluster, wrapStore(claim.store, withDeadline), this.#options, {
        onChange: (value) => push?.({ room, cluster: name, value }),
        onMembersChange: () => this.#restartIdleTimer(),
        onFailure: () => void this.#stop(FAILED, 0),
        onError: this.#report,
      });
    } catch (error) {
      // Another instance may be able to open the room, for example with a newer `version`.
      await this.#release();
      throw error;
    }
  }

  /** Each member has a claim of its own, so that an earlier one's write that has timed out cannot land. */
  async #claimAgain(): Promise<Claim | null> {
    await this.#release();
    this.#claim = await this.#claimRoom(() => void this.#stop('the room has moved', 0));
    return this.#claim;
  }

  async #release(): Promise<void> {
    const claim = this.#claim;
    this.#claim = null;
    this.#changes?.end();
    await claim?.release().catch(this.#report);
  }

  /** A device that has vanished leaves its socket open, so the members count as well. */
  #restartIdleTimer(): void {
    clearTimeout(this.#idleTimer);
    if (this.#member && (this.#member.isAlone || this.#at('admitted').length === 0))
      this.#idleTimer = setTimeout(() => this.#stop('idle', LAST_CHANGE_MS), IDLE_MS);
  }

  /**
   * Any visitor that is still there reconnects, which starts a new member.
   *
   * @param waitMs - How long `onChange` gets for the last change, before the claim is released.
   */
  async #stop(reason: string, waitMs: number): Promise<void> {
    await this.#inTurn(async () => this.#detach(reason)?.leave()).catch(this.#report);
    await within(waitMs, this.#changes?.settled);
    await this.#inTurn(async () => this.#member ?? this.#release());
  }

  /** Closes the sockets first. A visitor that heard a goodbye would no longer count the server as missing. */
  #detach(reason: string): Member | null {
    const member = this.#member;
    this.#member = null;
    clearTimeout(this.#idleTimer);
    for (const visitor of this.#at('admitted')) visitor.close(CLOSE.unavailable, reason);
    return member;
  }

  #at(stage: Visitor['stage']): Visitor[] {
    return [...this.#visitors.values()].filter((visitor) => visitor.stage === stage);
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    this.#turnCount += 1;
    const turn = this.#turn.then(work, work).finally(() => {
      this.#turnCount -= 1;
    });
    this.#turn = turn;
    return turn;
  }
}

const FAILED = "the room failed: see the server's log";
/** Long enough for a page to reload. */
const IDLE_MS = 5000;
/** Outlasts a restart of the application's database, without keeping every room open for a bug. */
const LAST_CHANGE_MS = 600_000;
/** With the pages' backoff, this stays below the 6 s after which they carry on alone. */
const CLOSING_MS = 2000;
const MAX_VISITORS = 256;
