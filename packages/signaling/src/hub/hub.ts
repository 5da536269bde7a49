/** The rules of signaling without a network, for applications that write a host of their own. */
import {
  type ClientMessage,
  type HelloMessage,
  parseClientMessage,
  refOf,
} from '../protocol/client-messages.ts';
import { type Closing, closing, isRefusal } from '../protocol/closing.ts';
import {
  byteLength,
  CLOSE,
  type ErrorCode,
  type IceServer,
  PING,
  PONG,
  type ServerMessage,
} from '../protocol/protocol.ts';
import type { AllowedVerdict, Effect, SignalOrigin, Verdict } from './effect.ts';
import { askAfterMs, type Connection, type ConnectionState } from './hub-connection.ts';
import type { Ids } from './ids.ts';
import type { SignalingLimits } from './limits.ts';
import { LogEvent } from './log-event.ts';
import { Presence, type PresenceState, type Removal } from './presence.ts';
import { type Member, sourceOf } from './room.ts';
import { type Arrival, Sockets, type SocketsState } from './sockets.ts';
import { UNSENT_RETRY_MS } from './traffic.ts';

export type { HelloMessage } from '../protocol/client-messages.ts';
export type { IceServer } from '../protocol/protocol.ts';
export type { AllowedVerdict, Effect, SignalOrigin, Verdict } from './effect.ts';
export { DEFAULT_LIMITS, resolveLimits, type SignalingLimits } from './limits.ts';
export { LogEvent } from './log-event.ts';
export type { Removal } from './presence.ts';

/** What the hub needs; it has no randomness and no cryptography of its own. */
export interface HubOptions extends Ids {
  readonly limits: SignalingLimits;
  /** Called when a client comes, goes, or is turned away. It must not call the hub. */
  readonly log?: (event: LogEvent) => void;
}

/** Sizes of what the hub holds right now. */
export interface HubMetrics {
  /** Open sockets, those included that are in no room yet. */
  readonly sockets: number;
  /** Sockets that are in no room yet. */
  readonly pending: number;
  /** Rooms with members. */
  readonly rooms: number;
  /** Members of all rooms, those included that are away. */
  readonly members: number;
  /** Members that have lost their socket and may still come back. */
  readonly away: number;
  /** Network addresses, and users that `authorize` has named, that are remembered for their limits. */
  readonly addresses: number;
}

/** What a hub knows. It is plain data when the host names its sockets by plain data. */
export interface HubState<C> extends SocketsState<C> {
  readonly presence: PresenceState<C>;
  readonly isDraining: boolean;
}

/**
 * The signaling server without sockets, clock or timers: every call says what happened at `now` (any
 * monotonic ms) and gives the effects. No input makes it throw, and no client reaches past its room.
 */
export class Hub<C> {
  readonly #limits: SignalingLimits;
  readonly #log: HubOptions['log'];
  readonly #sockets: Sockets<C>;
  readonly #presence: Presence<C>;
  #effects: Effect<C>[] = [];
  #revision = 0;
  #isDraining = false;

  constructor(options: HubOptions) {
    this.#limits = options.limits;
    this.#log = options.log;
    this.#sockets = new Sockets(options.limits);
    const send = (socket: C, message: ServerMessage): void => this.#send(socket, message);
    this.#presence = new Presence({ ...options, send });
  }

  /** Counts, taken from the live state. */
  metrics(): HubMetrics {
    return { ...this.#sockets.counts, ...this.#presence.counts };
  }

  /** Whether a sweep would find nothing to do. */
  get isEmpty(): boolean {
    const { sockets, addresses } = this.#sockets.counts;
    return sockets + addresses + this.#presence.counts.rooms === 0;
  }

  /**
   * Grows when `state()` changes, but not with a signal. A host whose sockets outlast its process stores
   * the state whenever this has grown, before it carries out the effects.
   */
  get revision(): number {
    return this.#revision;
  }

  /** All that another hub needs to go on from here. Its host must give it the same clock. */
  state(): HubState<C> {
    return {
      ...this.#sockets.state(),
      presence: this.#presence.state(),
      isDraining: this.#isDraining,
    };
  }

  /**
   * Has a new hub go on from the `state()` of an earlier one, with the sockets that are `open` now. A peer
   * whose socket has closed in between is away from now on.
   */
  restore(
    state: HubState<C> | undefined,
    { open, now }: { open: ReadonlySet<C>; now: number },
  ): Effect<C>[] {
    if (state !== undefined) this.#takeBack(state, now);
    for (const socket of open) {
      if (this.#sockets.get(socket) === undefined)
        this.#effects.push({ type: 'close', socket, ...closing('restart') });
    }
    for (const connection of this.#sockets.all) {
      if (!open.has(connection.socket)) this.#leave(connection, CLOSE.goingAway, now);
      else if (connection.phase === 'authorizing')
        // The application told its verdict to the earlier process, so the client has to ask again.
        this.#expel(connection, closing('restart'), now);
    }
    return this.#drain();
  }

  /** A socket opened for a room, from a network address. */
  open(socket: C, arrival: Arrival): Effect<C>[] {
    const refusal = this.#admit(socket, arrival);
    if (refusal !== undefined) {
      this.#effects.push({ type: 'close', socket, ...refusal });
      this.#tell('refused', { address: arrival.address, roomId: arrival.room }, refusal);
      return this.#drain();
    }
    this.#revision += 1;
    const { heartbeatMs, maxMessageBytes, maxRoomPeers, messagesPerSec, bytesPerSec } =
      this.#limits;
    this.#send(socket, {
      type: 'welcome',
      features: ['away', 'resume'],
      heartbeatMs,
      limits: { maxMessageBytes, maxRoomPeers, messagesPerSec, bytesPerSec },
    });
    return this.#drain();
  }

  /** A text frame came. */
  message(socket: C, text: string, now: number): Effect<C>[] {
    const connection = this.#sockets.get(socket);
    if (connection === undefined) return [];
    this.#hear(connection, now);
    const size = byteLength(text);
    if (size > this.#limits.maxMessageBytes)
      this.#expel(connection, closing('message too large'), now);
    else this.#receive(connection, { text, size, now });
    return this.#drain();
  }

  /** The host has answered a ping of this socket by itself, at the time `at`. */
  heard(socket: C, at: number): void {
    const connection = this.#sockets.get(socket);
    if (connection === undefined || at <= connection.heardAt) return;
    this.#hear(connection, at);
    this.#confirm(connection.member);
  }

  /** The verdict on an earlier `authorize` effect; ignored once the socket has gone. */
  authorized(socket: C, verdict: Verdict, now: number): Effect<C>[] {
    const connection = this.#sockets.get(socket);
    if (connection?.phase !== 'authorizing') return [];
    if (verdict.isAllowed) this.#enter(connection, verdict, now);
    else {
      this.#revision += 1;
      // Both are delayed alike, because `authorize` may also throw for a guessed token.
      connection.phase = verdict.isRetryable ? 'deferred' : 'refused';
      connection.deadline = now + this.#sockets.refused(connection.address, now);
    }
    return this.#drain();
  }

  /** The host has a reason to close a socket, such as a binary frame or a slow reader. */
  refuse(
    socket: C,
    { code, reason, now }: { code: number; reason: string; now: number },
  ): Effect<C>[] {
    const connection = this.#sockets.get(socket);
    if (connection !== undefined) this.#expel(connection, { code, reason }, now);
    return this.#drain();
  }

  /**
   * The host has not sent a signal, as too much waits for its socket. The hub tells the sender, and leaves the
   * receiver alone: else members could have each other disconnected as slow readers.
   */
  unsent(socket: C, { from, ...ref }: SignalOrigin): Effect<C>[] {
    const sender = this.#sockets.get(socket)?.member?.room.members.get(from)?.socket;
    if (sender !== undefined)
      this.#error(sender, 'rate_limited', { ...ref, retryMs: UNSENT_RETRY_MS });
    return this.#drain();
  }

  /** The application removes members. Their sockets are closed, and they cannot resume. */
  remove(who: Removal): Effect<C>[] {
    for (const member of this.#presence.find(who)) {
      this.#unseat(member.socket, closing('removed'));
      this.#presence.leave(member, 'bye');
      this.#revision += 1;
    }
    for (const connection of this.#sockets.all)
      if (connection.phase === 'authorizing') connection.removals = [...connection.removals, who];
    return this.#drain();
  }

  /** Either side has closed the socket. After code 1000 its member leaves; after others it may come back. */
  close(socket: C, code: number, now: number): Effect<C>[] {
    const connection = this.#sockets.get(socket);
    if (connection !== undefined) this.#leave(connection, code, now);
    return this.#drain();
  }

  /** Ends sockets and members whose time is up. The host calls it once a second, or at `sweepAt()`. */
  sweep(now: number): Effect<C>[] {
    for (const connection of this.#sockets.all) {
      if (now >= connection.deadline)
        this.#expel(connection, closing(EXPIRY[connection.phase]), now);
      else if (connection.phase === 'joined') this.#checkIdle(connection, now);
    }
    if (this.#presence.sweep(now)) this.#revision += 1;
    this.#sockets.sweep(now);
    return this.#drain();
  }

  /** A host that sleeps calls `sweep()` at this time; `undefined`: never, as the hub is empty. */
  sweepAt(now: number): number | undefined {
    if (this.isEmpty) return undefined;
    const at = Math.min(this.#sockets.dueAt(now), this.#presence.leavesAt);
    return at === Infinity ? this.#sockets.forgetsAt : at;
  }

  /** Ends the hub for good: tells all clients to come back within `spreadMs`, and closes their sockets. */
  shutdown(spreadMs: number): Effect<C>[] {
    this.#isDraining = true;
    this.#revision += 1;
    for (const connection of this.#sockets.all) {
      this.#send(connection.socket, { type: 'draining', spreadMs });
      this.#end(connection, closing('restart'));
    }
    this.#presence.clear();
    return this.#drain();
  }

  /** Adds a socket, or says why it has to be closed. */
  #admit(socket: C, arrival: Arrival): Closing | undefined {
    if (this.#isDraining) return closing('restart');
    const { isFull } = this.#sockets;
    const silent = isFull ? this.#sockets.silentFor(arrival.address) : undefined;
    if (isFull && silent === undefined) return closing('overloaded');
    const connection = this.#sockets.add(socket, arrival);
    if (connection === undefined) return closing('too many sockets of this address');
    if (silent !== undefined) this.#expel(silent, closing('overloaded'), arrival.now);
    return undefined;
  }

  #takeBack({ presence, isDraining, ...sockets }: HubState<C>, now: number): void {
    this.#isDraining = isDraining;
    this.#sockets.restore(sockets, now);
    const members = this.#presence.restore(presence);
    for (const connection of this.#sockets.all) connection.member = members.get(connection.socket);
  }

  #hear(connection: Connection<C>, now: number): void {
    connection.heardAt = now;
    if (connection.isPinged) this.#revision += 1;
    connection.isPinged = false;
  }

  /** A client that speaks on its resumed socket has its new token, so the former one ends. */
  #confirm(member: Member<C> | undefined): void {
    if (member?.formerDigest === undefined) return;
    member.formerDigest = undefined;
    this.#revision += 1;
  }

  #receive(
    connection: Connection<C>,
    { text, size, now }: { text: string; size: number; now: number },
  ): void {
    const { traffic, socket } = connection;
    const retryMs = traffic.take(size, now);
    if (traffic.isFlooded) {
      this.#expel(connection, closing('flood'), now);
      return;
    }
    const parsed = parseClientMessage(text);
    const ref = refOf(parsed);
    if (retryMs > 0) {
      this.#error(socket, 'rate_limited', { ...ref, retryMs });
      return;
    }
    if ('error' in parsed) {
      this.#error(socket, parsed.error, ref);
      if (parsed.error === 'bad_message') this.#strike(connection, now);
      return;
    }
    this.#confirm(connection.member);
    this.#handle(connection, parsed.message, now);
  }

  #handle(connection: Connection<C>, message: ClientMessage, now: number): void {
    const { member, socket, phase } = connection;
    if (message.type === 'bye') {
      this.#expel(connection, closing('bye'), now);
      return;
    }
    if (message.type === 'hello') {
      if (phase === 'greeted') {
        this.#hello(connection, message, now);
        return;
      }
      this.#error(socket, 'bad_message');
      this.#strike(connection, now);
      return;
    }
    if (member === undefined) {
      this.#error(socket, 'unauthorized', refOf({ message }));
      this.#strike(connection, now);
      return;
    }
    if (message.type === 'ping') this.#effects.push({ type: 'send', socket, text: PONG });
    if (message.type === 'signal') this.#signal(member, message);
  }

  #hello(connection: Connection<C>, hello: HelloMessage, now: number): void {
    this.#revision += 1;
    connection.phase = 'authorizing';
    connection.deadline = now + this.#limits.helloTimeoutMs;
    connection.hello = hello;
    this.#effects.push({ type: 'authorize', socket: connection.socket, hello });
  }

  #signal(sender: Member<C>, { to, data, ref }: ClientMessage & { type: 'signal' }): void {
    const { peer, room, socket } = sender;
    const target = to === peer ? undefined : room.members.get(to)?.socket;
    const known = ref === undefined ? {} : { ref };
    if (target !== undefined)
      this.#send(target, { type: 'signal', from: peer, data }, { from: peer, ...known });
    else if (socket !== undefined) this.#error(socket, 'no_such_peer', known);
  }

  #enter(connection: Connection<C>, verdict: AllowedVerdict, now: number): void {
    const { user, validMs = FOREVER_MS, iceServers } = verdict;
    if (user !== undefined && !this.#sockets.assign(connection, user, now)) {
      this.#expel(connection, closing('too many sockets of this user'), now);
      return;
    }
    const { roomId, socket, hello, removals } = connection;
    const isRemoved = removals.some(
      (who) => !who.peer && (who.room ?? roomId) === roomId && (who.user ?? user) === user,
    );
    if (isRemoved) {
      this.#expel(connection, closing('permission expired'), now);
      return;
    }
    const seeker = { socket, source: sourceOf(connection) };
    const resumed = this.#presence.resume(roomId, { ...seeker, token: hello?.resume });
    const placed = resumed ?? this.#presence.join(roomId, { ...seeker, meta: hello?.meta });
    if (typeof placed === 'string') {
      this.#expel(connection, closing(placed), now);
      return;
    }
    this.#unseat(placed.replaced, closing(resumed ? 'replaced' : 'room full'));
    this.#revision += 1;
    this.#sockets.seat(connection, placed.member, now + validMs);
    this.#ready(placed.member, { socket, isBack: resumed !== undefined, iceServers });
    this.#tell('joined', connection);
  }

  #ready(
    member: Member<C>,
    {
      socket,
      isBack,
      iceServers,
    }: { socket: C; isBack: boolean; iceServers: readonly IceServer[] | undefined },
  ): void {
    const { peer, seq, room } = member;
    const peers = room.viewOf(member);
    const resume = this.#presence.renewToken(member);
    const servers = iceServers === undefined ? {} : { iceServers };
    this.#send(socket, { type: 'ready', peer, resume, peers, seq, ...servers });
    // A client that resumes may have kept its view from before the gap: this has it replace that.
    if (isBack) this.#send(socket, { type: 'peers', peers, seq });
  }

  #checkIdle(connection: Connection<C>, now: number): void {
    const quietMs = now - connection.heardAt;
    if (quietMs >= this.#limits.idleTimeoutMs) {
      this.#expel(connection, closing('idle'), now);
      return;
    }
    if (quietMs < askAfterMs(this.#limits) || connection.isPinged) return;
    connection.isPinged = true;
    this.#revision += 1;
    this.#effects.push({ type: 'send', socket: connection.socket, text: PING });
  }

  #strike(connection: Connection<C>, now: number): void {
    connection.badMessages += 1;
    this.#revision += 1;
    if (connection.badMessages >= this.#limits.maxBadMessages)
      this.#expel(connection, closing('malformed'), now);
  }

  #expel(connection: Connection<C>, why: Closing, now: number): void {
    this.#end(connection, why);
    this.#lose(connection.member, why.code, now);
  }

  /** Closes the socket of a member that has lost its place to another one. */
  #unseat(socket: C | undefined, why: Closing): void {
    const connection = socket === undefined ? undefined : this.#sockets.get(socket);
    if (connection !== undefined) this.#end(connection, why);
  }

  #end(connection: Connection<C>, why: Closing): void {
    this.#forget(connection);
    const error = ERRORS.get(why.code);
    if (error !== undefined) this.#error(connection.socket, error);
    this.#effects.push({ type: 'close', socket: connection.socket, ...why });
    this.#tell(isRefusal(why) ? 'refused' : 'closed', connection, why);
  }

  #forget(connection: Connection<C>): void {
    this.#revision += 1;
    this.#sockets.remove(connection);
  }

  /** The socket has ended, and the hub was not the one to close it. */
  #leave(connection: Connection<C>, code: number, now: number): void {
    this.#forget(connection);
    this.#tell('closed', connection, { code });
    this.#lose(connection.member, code, now);
  }

  #lose(member: Member<C> | undefined, code: number, now: number): void {
    if (member === undefined) return;
    if (code === CLOSE.bye) this.#presence.leave(member, 'bye');
    else this.#presence.lose(member, now);
  }

  #tell(type: LogEvent['type'], client: LoggedClient, why?: Partial<Closing>): void {
    const { address, roomId: room, user, member } = client;
    const names = { ...(member && { peer: member.peer }), ...(user !== undefined && { user }) };
    this.#log?.(new LogEvent({ type, ...names, ...why }, { address, room }));
  }

  #error(socket: C, code: ErrorCode, details: { ref?: string; retryMs?: number } = {}): void {
    this.#send(socket, { type: 'error', code, ...details });
  }

  #send(socket: C, message: ServerMessage, signal?: SignalOrigin): void {
    const text = JSON.stringify(message);
    this.#effects.push({ type: 'send', socket, text, ...(signal && { signal }) });
  }

  #drain(): Effect<C>[] {
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }
}

/** A client in the log: it has a connection, or the hub has refused its socket at once. */
type LoggedClient = Pick<ConnectionState<unknown>, 'address' | 'roomId'> & {
  readonly user?: string | undefined;
  readonly member?: { readonly peer: string } | undefined;
};

/** A permission without an end lasts for longer than any process. */
const FOREVER_MS = Number.MAX_SAFE_INTEGER;
/** The errors that clients are told before their sockets are closed with these codes. */
const ERRORS: ReadonlyMap<number, ErrorCode> = new Map([
  [CLOSE.unauthorized, 'unauthorized'],
  [CLOSE.roomFull, 'room_full'],
]);
/** Why the hub closes a socket when the time for its phase is over. */
const EXPIRY = {
  greeted: 'no hello',
  authorizing: 'authorization timed out',
  refused: 'unauthorized',
  deferred: 'authorization unavailable',
  joined: 'permission expired',
} as const;
