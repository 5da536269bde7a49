import type { FencingToken } from '@doyen/core';
import { judge } from '@doyen/core/fence';
import { checkOptions, DURATION, FUNCTION, type Rule, type Rules } from '@doyen/core/internal';
import { CLOSE, encodeRefusal } from '../common/gate-protocol.ts';
import { type GateRequest, type GateSocket, readClaim, roomOf } from './gate-request.ts';

/** Options for {@link gate}. */
export interface GateOptions<Request extends GateRequest = GateRequest> {
  /** Returns the requested document's name. @defaultValue the path without its leading slash */
  readonly room?: (request: Request) => string;
  /**
   * Returns a namespace for cluster names, such as the authenticated user's ID. Connections in
   * different scopes never close each other. @defaultValue one scope, so any client can claim any
   * cluster
   */
  readonly scope?: (request: Request) => string;
  /** The maximum number of guests per cluster and room. @defaultValue 8 */
  readonly maxGuests?: number;
  /**
   * How long to remember the highest epoch after its holder disconnects. Use `Infinity` if epochs
   * outlive the cluster (see `minEpoch`). @defaultValue 10000
   */
  readonly rememberMs?: number;
  /**
   * The maximum number of cluster and room pairs remembered without a leader. The oldest is evicted
   * first. @defaultValue 10000
   */
  readonly maxRooms?: number;
}

/** Options for a gate that authorizes connections. */
export interface LoginGateOptions<Request extends GateRequest = GateRequest>
  extends GateOptions<Request> {
  /**
   * Decides whether to serve a connection. It runs first, for every connection, including those
   * without a fencing token. With this option, `admit()` returns a promise.
   */
  readonly authorize: (request: Request) => boolean | Promise<boolean>;
}

/** A snapshot of a gate's counters. */
export interface GateCounts {
  /** Connected leaders, at most one per cluster and room. */
  readonly leaders: number;
  readonly guests: number;
  /** Cluster and room pairs whose highest epoch is remembered without a connected leader. */
  readonly remembered: number;
  /** The total number of connections rejected or closed in favor of a newer leader. */
  readonly fenced: number;
}

/**
 * Creates a gate that admits one leader per cluster and room: the one with the highest epoch (Y6,
 * X1). Its state is in memory, so it is not shared between server instances and does not survive a
 * restart.
 *
 * @param options - Authorization, scoping and limits.
 * @returns The gate. Call its `admit()` for every new connection.
 * @throws TypeError or RangeError if an option is unknown or invalid.
 * @example
 * const guard = gate({ authorize: isLoggedIn, scope: userOf });
 * sockets.on('connection', async (socket, request) => {
 *   if (await guard.admit(socket, request)) setupWSConnection(socket, request);
 * });
 */
export function gate<Request extends GateRequest = GateRequest>(
  options: LoginGateOptions<Request>,
): Gate<Request, Promise<boolean>>;
export function gate<Request extends GateRequest = GateRequest>(
  options?: GateOptions<Request>,
): Gate<Request>;
export function gate<Request extends GateRequest = GateRequest>(
  options: GateOptions<Request> = {},
): Gate<Request, boolean | Promise<boolean>> {
  return new Gate(options);
}

/** Fences leader connections on one server. Create one with {@link gate}. */
export class Gate<
  Request extends GateRequest = GateRequest,
  Answer extends boolean | Promise<boolean> = boolean,
> {
  readonly #options: CheckedOptions<Request>;
  readonly #slots = new Map<string, Slot>();
  /** Slots whose leader has disconnected, in eviction order. */
  readonly #vacant = new Map<string, Slot>();
  #leaders = 0;
  #guests = 0;
  #fenced = 0;

  /** @internal Use `gate()`. */
  constructor(options: GateOptions<Request> | LoginGateOptions<Request>) {
    checkOptions(RULES, options, 'gate()');
    this.#options = withDefaults(options);
  }

  /**
   * Decides whether to serve a new connection. Call it before using the socket in any other way.
   * Connections without a fencing token are admitted but not counted.
   *
   * @param socket - The socket that just opened.
   * @param request - Its HTTP upgrade request.
   * @returns `true` to serve the socket, or `false` if the gate is closing it. With `authorize`,
   * the result is a promise that rejects if `authorize` throws.
   */
  admit(socket: GateSocket, request: Request): Answer {
    const { authorize } = this.#options;
    const answer = authorize
      ? this.#admitAuthorized(authorize, { socket, request })
      : this.#admit(socket, request);
    return answer as Answer;
  }

  /**
   * Returns the highest admitted epoch, or 0 if none is remembered. A restarted cluster can pass it
   * as `minEpoch` instead of waiting for the gate to forget it.
   */
  highestEpoch(of: {
    readonly cluster: string;
    readonly room: string;
    readonly scope?: string;
  }): number {
    this.#evict();
    return this.#slots.get(keyOf({ scope: '', ...of }))?.mark?.epoch ?? 0;
  }

  get counts(): GateCounts {
    this.#evict();
    return {
      leaders: this.#leaders,
      guests: this.#guests,
      remembered: this.#vacant.size,
      fenced: this.#fenced,
    };
  }

  async #admitAuthorized(
    authorize: LoginGateOptions<Request>['authorize'],
    { socket, request }: { readonly socket: GateSocket; readonly request: Request },
  ): Promise<boolean> {
    // The server has no message listener yet, so client messages would be lost.
    socket.pause?.();
    let isAuthorized = false;
    try {
      isAuthorized = await authorize(request);
      return isAuthorized && this.#admit(socket, request);
    } finally {
      socket.resume?.();
      if (!isAuthorized) dismiss(socket, CLOSE.unauthorized, 'unauthorized');
    }
  }

  #admit(socket: GateSocket, request: Request): boolean {
    // A socket that closed during `authorize` would never release its slot.
    if (isClosing(socket)) return false;
    const claim = readClaim(request);
    if (claim.type === 'plain') return true;
    const room = this.#options.room(request);
    if (claim.type === 'malformed' || room.length > MAX_ROOM_LENGTH) {
      socket.close(CLOSE.malformed, 'malformed parameters');
      return false;
    }
    const { token, type } = claim;
    const key = keyOf({ ...token, room, scope: this.#options.scope(request) });
    this.#evict();
    const slot = this.#slots.get(key) ?? {
      mark: null,
      leader: null,
      guests: new Map(),
      since: 0,
    };
    const verdict = judge(slot.mark, token);
    if (verdict === 'admitted') return this.#admitLeader(key, slot, { token, socket });
    if (type === 'guest') return this.#admitGuest(key, slot, { token, socket });
    this.#fenced += 1;
    socket.close(CLOSE.fenced, this.#refusal(slot, verdict === 'stale' ? 'stale' : 'conflict'));
    return false;
  }

  #admitLeader(key: string, slot: Slot, { token, socket }: Arrival): boolean {
    const { leader, mark } = slot;
    slot.mark = token;
    slot.leader = socket;
    if (leader === null) this.#leaders += 1;
    else if (mark?.holder === token.holder) dismiss(leader, CLOSE.replaced, 'replaced');
    else {
      this.#fenced += 1;
      dismiss(leader, CLOSE.fenced, this.#refusal(slot, 'stale'));
    }
    this.#slots.set(key, slot);
    this.#vacant.delete(key);
    socket.on('close', (code) =>
      this.#onLeaderClose(key, slot, { socket, isLast: code === CLOSE.last }),
    );
    return true;
  }

  #onLeaderClose(
    key: string,
    slot: Slot,
    { socket, isLast }: { readonly socket: GateSocket; readonly isLast: boolean },
  ): void {
    if (slot.leader !== socket) return;
    this.#leaders -= 1;
    slot.leader = null;
    slot.since = performance.now();
    // The cluster has ended, and the next one with this name restarts its epochs.
    if (isLast) this.#forgetMark(key, slot);
    else this.#vacant.set(key, slot);
    this.#evict();
  }

  #admitGuest(key: string, slot: Slot, { token, socket }: Arrival): boolean {
    const former = slot.guests.get(token.holder);
    if (!former && slot.guests.size >= this.#options.maxGuests) {
      socket.close(CLOSE.crowded, 'too many guests');
      return false;
    }
    if (former) dismiss(former.socket, CLOSE.replaced, 'replaced');
    else this.#guests += 1;
    slot.guests.set(token.holder, { token, socket });
    socket.on('close', (code) => {
      // Marks expire lazily. Without this, a guest that is due for promotion would leave no mark behind.
      this.#evict();
      this.#onLeaderClose(key, slot, { socket, isLast: code === CLOSE.last });
      if (slot.guests.get(token.holder)?.socket !== socket) return;
      slot.guests.delete(token.holder);
      this.#guests -= 1;
    });
    return true;
  }

  /** Evicts vacant slots older than `rememberMs`, and the oldest ones beyond `maxRooms`. */
  #evict(): void {
    const { rememberMs, maxRooms } = this.#options;
    const now = performance.now();
    for (const [key, slot] of this.#vacant) {
      if (this.#vacant.size <= maxRooms && now - slot.since < rememberMs) return;
      this.#vacant.delete(key);
      this.#forgetMark(key, slot);
    }
  }

  /**
   * Promotes the newest guest, or deletes the slot if it has none (Y7c). A sole leader that stayed a guest
   * would have no mark, so the gate would admit older leaders beside it and never close it for a newer one.
   */
  #forgetMark(key: string, slot: Slot): void {
    const [newest] = [...slot.guests.values()].sort((a, b) => b.token.epoch - a.token.epoch);
    if (!newest) return void this.#slots.delete(key);
    slot.guests.delete(newest.token.holder);
    slot.mark = newest.token;
    slot.leader = newest.socket;
    this.#guests -= 1;
    this.#leaders += 1;
  }

  #refusal({ mark, leader, since }: Slot, verdict: 'stale' | 'conflict'): string {
    const highestEpoch = mark?.epoch ?? 0;
    // The leader's socket is closing. Only its close code will tell whether the cluster has ended.
    if (leader !== null && isClosing(leader))
      return encodeRefusal({ verdict, highestEpoch, isHeld: false, forgetMs: LEAVING_MS });
    if (leader !== null) return encodeRefusal({ verdict, highestEpoch, isHeld: true });
    const forgetMs = Math.ceil(this.#options.rememberMs - (performance.now() - since));
    // JSON cannot represent Infinity, so omit the field.
    const wait = Number.isFinite(forgetMs) ? { forgetMs: Math.max(0, forgetMs) } : {};
    return encodeRefusal({ verdict, highestEpoch, isHeld: false, ...wait });
  }
}

interface CheckedOptions<Request extends GateRequest> extends Required<GateOptions<Request>> {
  readonly authorize: LoginGateOptions<Request>['authorize'] | undefined;
}

/** The state for one scope, cluster and room. */
interface Slot {
  /** The high-water mark: the newest admitted token. */
  mark: FencingToken | null;
  leader: GateSocket | null;
  /** By holder. */
  readonly guests: Map<string, Arrival>;
  /** When the leader's connection ended. */
  since: number;
}

interface Arrival {
  readonly token: FencingToken;
  readonly socket: GateSocket;
}

function keyOf(of: {
  readonly scope: string;
  readonly cluster: string;
  readonly room: string;
}): string {
  return JSON.stringify([of.scope, of.cluster, of.room]);
}

function isClosing({ readyState = OPEN }: GateSocket): boolean {
  return readyState > OPEN;
}

/** Stops reading a socket and closes it. Terminates it if the client does not respond in time. */
function dismiss(socket: GateSocket, code: number, reason: string): void {
  socket.removeAllListeners?.('message');
  socket.close(code, reason);
  const timer: ReturnType<typeof setTimeout> & { unref?(): void } = setTimeout(
    () => socket.terminate?.(),
    CLOSE_MS,
  );
  timer.unref?.();
  socket.on('close', () => clearTimeout(timer));
}

function withDefaults<Request extends GateRequest>(
  options: GateOptions<Request> | LoginGateOptions<Request>,
): CheckedOptions<Request> {
  const {
    authorize,
    room = roomOf,
    scope = () => '',
    maxGuests = MAX_GUESTS,
    rememberMs = REMEMBER_MS,
    maxRooms = MAX_ROOMS,
  }: Partial<LoginGateOptions<Request>> = options;
  return { authorize, room, scope, maxGuests, rememberMs, maxRooms };
}

const LIMIT: Rule = {
  type: 'number',
  expected: 'a number, 0 or more',
  isMet: (value) => typeof value === 'number' && value >= 0,
};
const RULES: Rules<LoginGateOptions> = {
  authorize: FUNCTION,
  room: FUNCTION,
  scope: FUNCTION,
  maxGuests: LIMIT,
  rememberMs: DURATION,
  maxRooms: LIMIT,
};

const MAX_GUESTS = 8;
/** Keeps stale leaders out during a failover between devices, which takes up to 8 s. */
const REMEMBER_MS = 10_000;
const MAX_ROOMS = 10_000;
/** Bounds the memory that an untrusted path can occupy. */
const MAX_ROOM_LENGTH = 1_024;
/** `WebSocket.OPEN`. */
const OPEN = 1;
/** A few round trips. */
const LEAVING_MS = 200;
/** A responsive client acknowledges a close within one round trip. */
const CLOSE_MS = 1_000;
