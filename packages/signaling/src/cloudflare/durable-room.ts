import { ACCESS, type AccessOptions, addressOf, judge, note } from '../hub/access.ts';
import { deliver, type SendEffect } from '../hub/delivery.ts';
import { addressKey, isOriginAllowed } from '../hub/gate.ts';
import { type Effect, Hub, type HubMetrics, type HubState, LogEvent } from '../hub/hub.ts';
import { resolveLimits, type SignalingLimits } from '../hub/limits.ts';
import { checkRemoval } from '../hub/permission.ts';
import { base64url } from '../protocol/base64url.ts';
import type { HelloMessage } from '../protocol/client-messages.ts';
import { closing } from '../protocol/closing.ts';
import { checkOptions, FUNCTION } from '../protocol/option-check.ts';
import { CLOSE, isRoomId, PING, PONG, SUBPROTOCOL } from '../protocol/protocol.ts';
import { sha256 } from '../protocol/sha256.ts';
import type { AutoResponse, RoomContext, RoomSocket } from './types.ts';

/** Options of the rooms. */
export interface SignalingRoomOptions extends AccessOptions {
  /** Network address of a client, on which its limits are counted. @defaultValue what Cloudflare saw */
  readonly address?: (request: Request) => string;
}

/** The Durable Object of one room. The platform calls all of this but `metrics`. */
export interface SignalingRoom {
  /** Cloudflare's types accept a class as a Durable Object by this field, which has no value. */
  readonly __DURABLE_OBJECT_BRAND: never;
  fetch(request: Request): Promise<Response>;
  webSocketMessage(socket: RoomSocket, data: string | ArrayBuffer): void;
  webSocketClose(socket: RoomSocket, code: number): void;
  webSocketError(socket: RoomSocket): void;
  alarm(): Promise<void>;
  /** How many sockets, peers and addresses the room has now. */
  metrics(): HubMetrics;
}

/** The platform keeps this with a socket, as the application's hooks may ask for it after a sleep. */
interface Visitor {
  readonly id: string;
  readonly room: string;
  readonly origin: string | undefined;
  readonly address: string;
}

/**
 * Hosts the hub of one room. The platform may end this object at any moment, and makes another one for the
 * next event, with the same open sockets. So the object stores what its hub knows before it tells any
 * client. A signal changes nothing in the hub, so none is written for it.
 */
export class DurableRoom implements SignalingRoom {
  declare readonly __DURABLE_OBJECT_BRAND: never;
  readonly #ctx: RoomContext;
  readonly #options: SignalingRoomOptions;
  readonly #limits: SignalingLimits;
  /** The hub names sockets by their ids, which outlast a sleep. */
  readonly #hub: Hub<string>;
  readonly #sockets = new Map<string, RoomSocket>();
  #storedRevision = 0;
  #alarmAt = Infinity;

  constructor(ctx: RoomContext, options: SignalingRoomOptions) {
    checkOptions<SignalingRoomOptions>(
      { ...ACCESS, address: FUNCTION },
      options,
      [],
      'signalingRoom()',
    );
    this.#ctx = ctx;
    this.#options = options;
    this.#limits = resolveLimits(options.limits);
    const log = (event: LogEvent): void => void note(options, event);
    this.#hub = new Hub({ limits: this.#limits, randomId, digest: sha256, log });
    ctx.setWebSocketAutoResponse(new WebSocketRequestResponsePair(PING, PONG));
    void ctx.blockConcurrencyWhile(() => this.#wake());
  }

  async fetch(request: Request): Promise<Response> {
    const { pathname } = new URL(request.url);
    if (pathname === REMOVE_PATH) return this.#remove(await request.json());
    const room = pathname.split('/').at(-1) ?? '';
    if (!isRoomId(room)) return new Response(null, { status: 404 });
    if (request.headers.get('upgrade')?.toLowerCase() !== 'websocket')
      return new Response(null, { status: 426, headers: { upgrade: 'websocket' } });
    const origin = request.headers.get('origin') ?? undefined;
    const seen = request.headers.get('cf-connecting-ip') ?? '';
    const address = addressOf(this.#options, request, seen);
    const visitor = { id: randomId(), room, origin, address };
    if (`${origin}${address}`.length > MAX_VISITOR_LENGTH)
      return new Response(null, { status: 431 });
    const { 0: client, 1: socket } = new WebSocketPair();
    socket.serializeAttachment(visitor);
    this.#ctx.acceptWebSocket(socket);
    const host = request.headers.get('host') ?? undefined;
    if (isOriginAllowed({ origin, host }, this.#options.origins)) this.#open(socket, visitor);
    else this.#refuseOrigin(socket, visitor);
    return switched(request, client);
  }

  webSocketMessage(socket: RoomSocket, data: string | ArrayBuffer): void {
    const id = this.#hear(socket);
    const now = Date.now();
    const refusal = { ...closing('text only'), now };
    if (typeof data === 'string') this.#apply(this.#hub.message(id, data, now));
    else this.#apply(this.#hub.refuse(id, refusal));
  }

  webSocketClose(socket: RoomSocket, code: number): void {
    this.#lose(socket, code);
    // Older versions of the platform do not answer the close by themselves.
    if (!UNSPOKEN.has(code)) socket.close(code);
  }

  webSocketError(socket: RoomSocket): void {
    this.#lose(socket, CLOSE.goingAway);
  }

  async alarm(): Promise<void> {
    this.#alarmAt = Infinity;
    this.#hearPings();
    this.#apply(this.#hub.sweep(Date.now()));
    this.#setAlarm();
    // The platform forgets an object that has nothing stored, and it costs nothing until a client comes.
    if (this.#hub.isEmpty) await this.#ctx.storage.deleteAll();
  }

  metrics(): HubMetrics {
    return this.#hub.metrics();
  }

  async #wake(): Promise<void> {
    const { storage } = this.#ctx;
    const [state, alarmAt] = await Promise.all([storage.get(STATE), storage.getAlarm()]);
    this.#alarmAt = alarmAt ?? Infinity;
    for (const socket of this.#ctx.getWebSockets()) this.#sockets.set(visitorOf(socket).id, socket);
    const open = new Set(this.#sockets.keys());
    const known = state as HubState<string> | undefined;
    this.#apply(this.#hub.restore(known, { open, now: Date.now() }));
    this.#setAlarm();
  }

  #open(socket: RoomSocket, { id, room, address }: Visitor): void {
    this.#sockets.set(id, socket);
    this.#apply(this.#hub.open(id, { room, address: addressKey(address), now: Date.now() }));
  }

  #refuseOrigin(socket: RoomSocket, { room, address }: Visitor): void {
    const refusal = closing('origin not allowed');
    socket.close(refusal.code, refusal.reason);
    const event = { type: 'refused', ...refusal } as const;
    void note(this.#options, new LogEvent(event, { room, address: addressKey(address) }));
  }

  #remove(who: unknown): Response {
    checkRemoval(who);
    this.#apply(this.#hub.remove(who));
    return new Response(null, { status: 204 });
  }

  #lose(socket: RoomSocket, code: number): void {
    const id = this.#hear(socket);
    this.#sockets.delete(id);
    this.#apply(this.#hub.close(id, code, Date.now()));
  }

  #apply(effects: readonly Effect<string>[]): void {
    this.#store();
    for (const effect of effects) {
      const socket = this.#sockets.get(effect.socket);
      if (socket === undefined) continue;
      if (effect.type === 'send') this.#apply(this.#deliver(socket, effect));
      else if (effect.type === 'close') socket.close(effect.code, effect.reason);
      else void this.#authorize(visitorOf(socket), effect.hello);
    }
  }

  /** Stores what the hub knows. The platform holds back later messages until that is written. */
  #store(): void {
    if (this.#hub.revision === this.#storedRevision) return;
    this.#storedRevision = this.#hub.revision;
    void this.#ctx.storage.put(STATE, this.#hub.state());
    this.#setAlarm();
  }

  #setAlarm(): void {
    const at = this.#hub.sweepAt(Date.now());
    if (at === undefined || at >= this.#alarmAt) return;
    this.#alarmAt = at;
    void this.#ctx.storage.setAlarm(at);
  }

  #deliver(socket: RoomSocket, effect: SendEffect<string>): Effect<string>[] {
    const { maxBufferedBytes } = this.#limits;
    return deliver(this.#hub, socket, effect, { maxBufferedBytes, now: Date.now() });
  }

  async #authorize({ id, ...known }: Visitor, { token, resume }: HelloMessage): Promise<void> {
    const isReturning = resume !== undefined;
    const verdict = await judge(this.#options, { ...known, token }, { isReturning });
    // A client that has pinged on its resumed socket knows its new token, so the former one ends first.
    this.#hearPings();
    this.#apply(this.#hub.authorized(id, verdict, Date.now()));
  }

  #hearPings(): void {
    for (const socket of this.#sockets.values()) this.#hear(socket);
  }

  /** Gives the id of a socket, and tells the hub of the last ping that the platform answered there. */
  #hear(socket: RoomSocket): string {
    const { id } = visitorOf(socket);
    const at = this.#ctx.getWebSocketAutoResponseTimestamp(socket);
    if (at !== null) this.#hub.heard(id, at.getTime());
    return id;
  }
}

declare const WebSocketPair: new () => { readonly 0: RoomSocket; readonly 1: RoomSocket };
declare const WebSocketRequestResponsePair: new (request: string, response: string) => AutoResponse;

/** Only `removeMembers()` asks for this path. `handleSignaling()` passes on no request of a client with it. */
export const REMOVE_PATH = '/remove';

// The platform reports these codes when a client sent none; no end may send them.
const UNSPOKEN: ReadonlySet<number> = new Set([1005, 1006, 1015]);
// The platform keeps little with a socket; the origin of a browser has at most 270 characters.
const MAX_VISITOR_LENGTH = 1_024;
// A version of this package that stores something else has to use another name.
const STATE = 'doyen.signaling.v1';

const visitorOf = (socket: RoomSocket): Visitor => socket.deserializeAttachment() as Visitor;

const randomId = (): string => base64url(crypto.getRandomValues(new Uint8Array(16)));

function switched(request: Request, client: RoomSocket): Response {
  const offered = (request.headers.get('sec-websocket-protocol') ?? '').split(/\s*,\s*/);
  const headers = offered.includes(SUBPROTOCOL) ? { 'sec-websocket-protocol': SUBPROTOCOL } : {};
  const init: ResponseInit & { webSocket: RoomSocket } = {
    status: 101,
    headers,
    webSocket: client,
  };
  return new Response(null, init);
}
