import { DoyenError } from '@doyen/core';
import type { Awareness } from 'y-protocols/awareness';
import type * as Y from 'yjs';
import type { ProviderFault } from './fault.ts';
import { Handover } from './handover.ts';
import type { ServerState, Status } from './message.ts';
import type { ProviderOptions } from './options.ts';
import { Presence } from './peers/presence.ts';
import { type Marks, Replica } from './peers/replica.ts';
import { Room, type RoomListener } from './peers/room.ts';
import { LeaderConnection, type SeatListener } from './upstream/leader-connection.ts';

/** The provider gives these to its participation, which reports to it by the functions. */
export interface ParticipationSurroundings {
  readonly options: ProviderOptions;
  readonly doc: Y.Doc;
  readonly awareness: Awareness;
  /** Yjs' origin of the transactions by which this node applies what members send. */
  readonly origin: object;
  /** Called when `status`, `isSynced` or `unsynced` may have changed. */
  changed(): void;
  /** Called when a socket of this node has closed; with `null` when this node has closed it. */
  socketClosed(event: CloseEvent | null): void;
  socketFailed(event: Event): void;
  fault(fault: ProviderFault): void;
}

/**
 * The part that a node takes in a room while it is connected: it keeps document and awareness equal
 * to those of the other participants, and has the connection to the server while it leads.
 */
export class RoomSession {
  readonly #around: ParticipationSurroundings;
  readonly #room: Room;
  readonly #replica: Replica;
  readonly #presence: Presence;
  readonly #seat: LeaderConnection<Marks> | null;
  readonly #handover: Handover;
  /** Aborts when this node disconnects; `null` while it is disconnected. */
  #connection: AbortController | null = null;
  #ticker: ReturnType<typeof setInterval> | undefined;
  /** For so many ticks another node has led without taking part in the room. */
  #absentTicks = 0;

  constructor(surroundings: ParticipationSurroundings) {
    this.#around = surroundings;
    const { options, doc, awareness, origin, changed, fault } = surroundings;
    const { node, room: name } = options;
    this.#room = new Room({ node, name, listener: this.#roomListener() });
    const isFromServer = (from: unknown): boolean => this.#seat?.isOrigin(from) ?? false;
    const common = { room: this.#room, origin, isFromServer, fault };
    this.#replica = new Replica({
      ...common,
      doc,
      server: () => this.#server,
      changed,
      unconfirmed: (what) => this.#seat?.unconfirmed(what),
    });
    this.#presence = new Presence({ ...common, awareness });
    this.#seat = this.#newSeat();
    this.#handover = new Handover(node);
  }

  /** Idempotent, like `disconnect()`. */
  connect(): void {
    if (this.#connection) return;
    const connection = new AbortController();
    this.#connection = connection;
    this.#absentTicks = 0;
    this.#ticker = setInterval(() => this.#tick(), TICK_MS);
    this.#room.connect();
    this.#presence.open();
    this.#replica.begin();
    const seat = this.#seat;
    if (!seat) return;
    const { leadership } = this.#around.options.node;
    // The node may have found out while it sent the first messages that it has ended: `lead()` then rejects.
    const { signal } = connection;
    const leading = leadership.lead((term) => seat.occupy(term), { signal });
    // The call rejects when the provider disconnects or the node leaves, and the provider knows of both.
    leading.catch((error: unknown) => error);
  }

  disconnect(): void {
    const connection = this.#connection;
    if (!connection) return;
    this.#connection = null;
    clearInterval(this.#ticker);
    this.#replica.flush();
    this.#room.disconnect();
    // The uplink ends before this node forgets the others' cursors: it would tell the server that they left.
    connection.abort(new DoyenError('left', 'the document was disconnected'));
    this.#presence.close();
  }

  /** `isOpenAgain` says whether the application has opened the room on this node again. */
  close(isOpenAgain: () => boolean): void {
    const others = [...this.#room.participants.keys()];
    this.disconnect();
    this.#replica.close();
    this.#room.close();
    if (!this.#seat) return;
    // This node will not hear the others' calls any more, so it hands the lead over now, unless the
    // application opens the room again in this turn.
    queueMicrotask(() => isOpenAgain() || this.#handover.offer(others));
  }

  get isConnected(): boolean {
    return this.#connection !== null;
  }

  get status(): Status {
    const { leader, isLeader } = this.#room;
    if (!this.#connection) return 'disconnected';
    if (!this.#seat) {
      return this.#around.options.node.state === 'joined' ? 'connected' : 'connecting';
    }
    if (isLeader) return this.#seat.server.status;
    return leader?.server.status ?? 'connecting';
  }

  get isSynced(): boolean {
    const { leader, isLeader } = this.#room;
    if (!this.#connection) return false;
    if (!this.#seat) return this.#replica.hasSettled && (!leader || this.#replica.isInStep);
    if (isLeader) return this.#seat.server.isSynced;
    return leader?.server.isSynced === true && this.#replica.isInStep;
  }

  get unsynced(): number {
    return this.#seat ? this.#replica.unconfirmed : 0;
  }

  get #server(): ServerState {
    return this.#seat?.server ?? { status: 'disconnected', isSynced: false };
  }

  #newSeat(): LeaderConnection<Marks> | null {
    const { options, doc, awareness } = this.#around;
    const { url } = options;
    if (url === undefined) return null;
    const listener = this.#seatListener();
    return new LeaderConnection({
      target: { ...options, url },
      content: { doc, awareness },
      listener,
    });
  }

  #roomListener(): RoomListener {
    const { changed, fault } = this.#around;
    return {
      entered: (participant, message) => {
        const isCalling = message.type === 'summary' && message.wantsAnswer;
        if (!isCalling) this.#replica.call(participant.id);
        this.#presence.welcome(participant);
        // A member answers a call with its cursor first. When another message comes first, that one was lost.
        if (!isCalling && message.type !== 'presence') {
          this.#room.send(participant.id, { type: 'renew' });
        }
      },
      received: (participant, message) => {
        this.#replica.received(participant, message);
        this.#presence.received(participant, message);
      },
      gone: (participant) => {
        this.#presence.gone(participant);
        this.#callAbsentLeader();
        changed();
      },
      joined: (memberId) => this.#replica.call(memberId),
      rerouted: (participant) => {
        this.#replica.remind(participant);
        this.#presence.welcome(participant);
      },
      missed: (participant) => {
        this.#replica.exchange(participant);
        this.#room.send(participant.id, { type: 'renew' });
      },
      leaderChanged: () => {
        this.#absentTicks = 0;
        this.#replica.leaderChanged();
        changed();
      },
      behind: () => this.#replica.behind(),
      calledInVain: (memberId) => this.#seat && this.#handover.offer([memberId]),
      fault,
    };
  }

  #seatListener(): SeatListener<Marks> {
    const { changed, socketClosed, socketFailed, fault } = this.#around;
    return {
      socketClosed,
      socketFailed,
      changed: () => {
        if (this.#room.isLeader) this.#replica.remindAll();
        changed();
      },
      connected: () => this.#seat?.forget(this.#presence.renewAll()),
      marks: () => this.#replica.marks,
      confirmed: (marks) => this.#replica.confirm(marks),
      fault,
    };
  }

  #tick(): void {
    this.#replica.tick();
    this.#presence.tick();
    if (!this.#room.isLeaderAbsent) return;
    this.#absentTicks += 1;
    // The leader may never open the room, and a call may get lost: this node calls after 5, 10, 20, … s.
    if (Number.isInteger(Math.log2(this.#absentTicks))) this.#callAbsentLeader();
    if (!this.#seat || this.#absentTicks !== ABSENT_TICKS) return;
    const { node, room } = this.#around.options;
    const { id } = node.leadership.current ?? {};
    const message = `${id} leads and takes no part in ${room}, so nobody connects`;
    this.#around.fault({ code: 'leader-absent', message, ...(id !== undefined && { member: id }) });
  }

  /** A leader that is disconnected hands the lead over to a member that calls it. */
  #callAbsentLeader(): void {
    const { current } = this.#around.options.node.leadership;
    if (current && this.#room.isLeaderAbsent) this.#replica.call(current.id);
  }
}

/** Members forget a cursor that was not renewed for 30 s, so this node looks several times before. */
const TICK_MS = 5_000;
/** A leader that has just begun may be about to open the room, so one tick is no fault yet. */
const ABSENT_TICKS = 2;
