import { DoyenError, type DoyenNode } from '@doyen/core';
import { Alarm, runOnLeader } from '@doyen/core/internal';
import type { Awareness } from 'y-protocols/awareness';
import type * as Y from 'yjs';
import type { ProviderFault } from './common/fault.ts';
import type { ProviderOptions } from './common/options.ts';
import type { ServerState, Status } from './common/status.ts';
import type { Session } from './membership/membership.ts';
import { Handover } from './peers/handover.ts';
import { Presence, TICK_MS } from './peers/presence.ts';
import { type ChangeCounts, Replica } from './peers/replica.ts';
import { Room, type RoomListener } from './peers/room.ts';
import type { Endpoint } from './upstream/endpoint.ts';
import { LeaderConnection, type LeaderConnectionListener } from './upstream/leader-connection.ts';

export interface RoomSessionContext {
  readonly options: ProviderOptions;
  /** `null` if members sync only with each other. */
  readonly endpoint: Endpoint | null;
  readonly doc: Y.Doc;
  readonly awareness: Awareness;
  /** The Yjs transaction origin for updates received from members. */
  readonly origin: object;
  /** Called when `status`, `isSynced` or `unsynced` may have changed. */
  changed(): void;
  /** Called when this node's socket closes, with `null` if this node closed it. */
  socketClosed(event: CloseEvent | null): void;
  socketFailed(event: Event): void;
  fault(fault: ProviderFault): void;
}

/**
 * Wires `peers/` to `upstream/`, which do not import each other, and starts and stops both on
 * `connect()` and `disconnect()` (Y9).
 */
export class RoomSession implements Session {
  readonly #context: RoomSessionContext;
  readonly #room: Room;
  readonly #replica: Replica;
  readonly #presence: Presence;
  readonly #upstream: LeaderConnection<ChangeCounts> | null;
  /** `null` while inactive, and without a server, where it does not matter who leads. */
  #handover: Handover | null = null;
  /** Aborts when this node disconnects; `null` while it is disconnected. */
  #connection: AbortController | null = null;
  /** An interval would run once a minute in a hidden page, and its cursor would expire (Y3c). */
  #ticker: Alarm | undefined;
  /** The number of ticks for which the leader has not been a participant. */
  #absentTicks = 0;
  /** Identifies the last fault that was emitted on a remote leader's behalf. */
  #relayedFault = '';
  /** `reconnect()` was called before the leader was known, as it is on a new provider. */
  #isReconnectPending = false;
  /** No leader has been heard from since `connect()`. */
  #isNewcomer = false;
  /** `false` once this node has synced with the server or followed a leader, which may have (Y3d). */
  #isFirstConnection = true;

  constructor(context: RoomSessionContext) {
    this.#context = context;
    const { options, doc, awareness, origin, changed, fault } = context;
    this.#room = new Room(options.room, this.#roomListener());
    const isFromServer = (from: unknown): boolean => this.#upstream?.isOrigin(from) ?? false;
    const common = { room: this.#room, origin, isFromServer, fault };
    this.#replica = new Replica({
      ...common,
      doc,
      server: () => this.#server,
      changed,
      unconfirmed: (what) => this.#upstream?.unconfirmed(what),
    });
    this.#presence = new Presence({
      ...common,
      awareness,
      upload: (clients) => this.#upstream?.upload(clients),
      forget: (clients) => this.#upstream?.forget(clients),
    });
    this.#upstream = this.#createUpstream();
  }

  activate(node: DoyenNode): void {
    this.#room.open(node);
    this.#handover = this.#upstream && new Handover(node, this.#room);
  }

  /**
   * Makes way for another session. One that is only disconnected would answer every member with
   * `bye`, and would hand leadership away although its successor is connected.
   */
  deactivate({ isLeaving } = { isLeaving: false }): void {
    // Leaving frees the leader's lock. A tab that was handed leadership too would steal it from the next in line.
    const others = isLeaving ? [] : [...this.#room.participants.keys()];
    this.disconnect();
    this.#room.close();
    this.#handover?.close(others);
    this.#handover = null;
  }

  /** Idempotent, like `disconnect()`. */
  connect(): void {
    const { node } = this.#room;
    if (!node || this.#connection) return;
    const connection = new AbortController();
    this.#connection = connection;
    this.#absentTicks = 0;
    this.#isNewcomer = !this.#room.isLeader;
    this.#ticker = new Alarm(() => this.#tick(), TICK_MS);
    this.#room.connect(node);
    this.#noteLeader();
    this.#handover?.reset();
    this.#replica.begin();
    const upstream = this.#upstream;
    // It rejects only on disconnect, and if the node has ended. `status` reports both.
    if (upstream)
      runOnLeader(node, (term) => upstream.run(term), connection.signal).catch(() => undefined);
    // Last, because it runs the application's awareness listeners, which may disconnect.
    this.#presence.open();
  }

  disconnect(): void {
    const connection = this.#connection;
    this.#isReconnectPending = false;
    if (!connection) return;
    this.#connection = null;
    this.#ticker?.cancel();
    this.#replica.end();
    this.#room.disconnect();
    // Close the uplink before removing remote cursors, or the server would think their users left.
    connection.abort(new DoyenError('left', 'the document was disconnected'));
    this.#presence.close();
    this.#handover?.review();
  }

  reconnect(): void {
    if (!this.#upstream) return;
    const { leader, isLeader } = this.#room;
    this.#isReconnectPending = !isLeader && !leader;
    if (isLeader) this.#upstream.reconnect();
    else if (leader) this.#room.send(leader.id, { type: 'reconnect' });
  }

  /** Call it after `deactivate()`. */
  close(): void {
    this.#replica.close();
  }

  get isConnected(): boolean {
    return this.#connection !== null;
  }

  /** The state of the shared connection, if this node takes part in it. */
  get leaderServer(): ServerState | undefined {
    if (!this.#connection || !this.#upstream) return undefined;
    return this.#room.isLeader ? this.#upstream.server : this.#room.leader?.server;
  }

  /** The status of a provider that should be connected, and may still be waiting for its node. */
  get status(): Status {
    if (!this.#connection) return 'connecting';
    if (!this.#upstream) return this.#room.node?.state === 'joined' ? 'connected' : 'connecting';
    return this.leaderServer?.status ?? 'connecting';
  }

  get isSynced(): boolean {
    const { leader, isLeader } = this.#room;
    if (!this.#connection) return false;
    if (!this.#upstream) return this.#replica.hasSettled && (!leader || this.#replica.isCaughtUp);
    if (isLeader) return this.#upstream.server.isSynced;
    return leader?.server.isSynced === true && this.#replica.isCaughtUp;
  }

  get unsynced(): number {
    return this.#upstream ? this.#replica.unconfirmed : 0;
  }

  get #server(): ServerState {
    return this.#upstream?.server ?? { status: 'disconnected', isSynced: false };
  }

  #createUpstream(): LeaderConnection<ChangeCounts> | null {
    const { options, endpoint, doc, awareness } = this.#context;
    if (!endpoint) return null;
    const listener = this.#upstreamListener();
    return new LeaderConnection({
      target: { ...options, endpoint },
      content: { doc, awareness },
      listener,
    });
  }

  #roomListener(): RoomListener {
    const { changed, fault } = this.#context;
    return {
      entered: (participant, message) => {
        const isDiscovering = message.type === 'summary' && message.wantsAnswer;
        if (!isDiscovering) this.#replica.discover(participant.id);
        this.#presence.welcome(participant);
        this.#handover?.review();
        // A reply to discovery starts with `presence`. If anything else comes first, it was lost.
        if (!isDiscovering && message.type !== 'presence') {
          this.#room.send(participant.id, { type: 'renew' });
        }
      },
      received: (participant, message) => {
        this.#replica.received(participant, message);
        this.#presence.received(participant, message);
        if (message.type === 'reconnect') this.#handleReconnect(participant.id);
        if (message.type === 'summary') this.#followLeader();
      },
      gone: (participant) => {
        this.#presence.gone(participant);
        this.#probeAbsentLeader();
        changed();
      },
      joined: (memberId) => this.#replica.discover(memberId),
      rerouted: (participant) => {
        this.#replica.sendSummary(participant);
        this.#presence.welcome(participant);
        // A former leader that hung has missed the request to renew its state for this connection.
        if (this.#room.isLeader) this.#room.send(participant.id, { type: 'renew' });
      },
      missed: (participant) => {
        this.#replica.exchange(participant);
        this.#room.send(participant.id, { type: 'renew' });
      },
      leaderChanged: () => {
        this.#absentTicks = 0;
        this.#noteLeader();
        this.#replica.leaderChanged();
        // A new term makes its own attempt, with fresh credentials.
        if (this.#room.isLeader) this.#isReconnectPending = this.#isNewcomer = false;
        this.#followLeader();
        changed();
      },
      behind: () => this.#replica.behind(),
      declined: (memberId) => this.#handover?.offer([memberId]),
      fault,
    };
  }

  #upstreamListener(): LeaderConnectionListener<ChangeCounts> {
    const { changed, socketClosed, socketFailed, fault } = this.#context;
    return {
      socketClosed,
      socketFailed,
      changed: () => {
        if (this.#server.isSynced) this.#handover?.prefer(null);
        if (this.#room.isLeader) this.#replica.broadcastSummary();
        changed();
      },
      synced: () => {
        this.#isFirstConnection = false;
        this.#presence.renewAll();
      },
      isMember: (client) => this.#presence.isMember(client),
      requestRenewal: (client) => this.#presence.requestRenewal(client),
      isLastMember: () => this.#room.node?.members.length === 1,
      isFirstConnection: () => this.#isFirstConnection,
      changeCounts: () => this.#replica.changeCounts,
      confirmed: (changeCounts) => this.#replica.confirm(changeCounts),
      fault,
    };
  }

  /** Tokens never travel between members, so the connection moves to the one that has a new one (Y15). */
  #handleReconnect(memberId: string): void {
    const isRefused = this.#mayBeRefused(this.#server);
    this.#upstream?.reconnect();
    if (isRefused) this.#handover?.prefer(memberId);
  }

  /** Browsers hide a handshake's HTTP status, so an expired token can look like an outage. */
  #mayBeRefused({ failure }: ServerState): boolean {
    if (!failure || failure.fault.code === 'upload-failed') return false;
    return failure.fault.code === 'refused' || this.#context.options.params !== undefined;
  }

  #noteLeader(): void {
    if (this.#room.leader || this.#room.isLeaderAbsent) this.#isFirstConnection = false;
  }

  /** Emits a remote leader's connection fault once (Y14), and passes on a pending `reconnect()`. */
  #followLeader(): void {
    const { leader } = this.#room;
    if (!leader || !this.#upstream) return;
    const { failure } = leader.server;
    // A tab that opens while the leader is refused has often just logged in (Y15a).
    const mayHaveLogin = this.#isNewcomer && this.#mayBeRefused(leader.server);
    this.#isNewcomer = false;
    if (this.#isReconnectPending || mayHaveLogin) this.reconnect();
    if (!failure) return;
    const key = [leader.instance, leader.session, this.#room.session, failure.serial].join();
    if (key === this.#relayedFault) return;
    this.#relayedFault = key;
    this.#context.fault({ ...failure.fault, member: leader.id });
  }

  #tick(): void {
    this.#ticker = new Alarm(() => this.#tick(), TICK_MS);
    this.#replica.tick();
    this.#presence.tick();
    if (!this.#room.isLeaderAbsent) return;
    this.#absentTicks += 1;
    // Messages can be lost, but the leader may never open the room. Retry after 5, 10, 20, … s.
    if (Number.isInteger(Math.log2(this.#absentTicks))) this.#probeAbsentLeader();
    if (!this.#upstream || this.#absentTicks !== ABSENT_TICKS) return;
    const { node, name: room } = this.#room;
    const id = node?.leadership.current?.id;
    const message = `The leader, ${id}, is not connected to room "${room}", so edits cannot reach the server. Omit the node option, so that each document elects its own leader, or join a separate cluster for each document.`;
    this.#context.fault({
      code: 'leader-absent',
      message,
      ...(id !== undefined && { member: id }),
    });
  }

  /** Prompts a disconnected leader to hand leadership over to this node. */
  #probeAbsentLeader(): void {
    const current = this.#room.node?.leadership.current;
    if (current && this.#room.isLeaderAbsent) this.#replica.discover(current.id);
  }
}

/** Gives a new leader time to open the room before reporting `leader-absent`. */
const ABSENT_TICKS = 2;
