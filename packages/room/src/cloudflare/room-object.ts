import {
  type AuthorizeRequest,
  attempt,
  CLOSE,
  isLoopback,
  isOriginAllowed,
  roomAt,
  type ServerSocket,
} from '@doyen/core/internal';
import { joinAsMember, type Member } from './member.ts';
import { canAuthorize, displacedBy, hoarderAmong, oldestOfBusiest } from './shares.ts';
import type { AnyOptions, DurableRoom, ObjectContext } from './types.ts';
import { Visitor } from './visitor.ts';

// Only a subclass of DurableObject can be called over RPC. Frameworks also load a Worker's modules in
// Node while they build, where a static import of it would throw.
const Base: new (ctx: unknown, env: unknown) => object =
  'WebSocketPair' in globalThis ? (await import('cloudflare:workers')).DurableObject : class {};

/** Returns the room that a WebSocket request is for, or the response to any other request. */
export function route(request: Request): string | Response {
  const room = roomAt(request.url);
  if (room === null) return new Response(null, { status: 404 });
  if (request.headers.get('upgrade')?.toLowerCase() === 'websocket') return room;
  return new Response(null, { status: 426, headers: { upgrade: 'websocket' } });
}

/** Runs a member of the room while it has visitors. A pending timer would keep the object billed. */
export class RoomObject extends Base implements DurableRoom {
  declare readonly __DURABLE_OBJECT_BRAND: never;
  readonly #ctx: ObjectContext;
  readonly #options: AnyOptions;
  readonly #visitors = new Map<ServerSocket, Visitor>();
  #member: Member | null = null;
  /** Joining, leaving and deleting take turns, so that the storage never has two writers. */
  #turn: Promise<void> = Promise.resolve();
  #idleTimer: ReturnType<typeof setTimeout> | undefined;

  constructor(ctx: ObjectContext, env: unknown, options: AnyOptions) {
    super(ctx, env);
    this.#ctx = ctx;
    this.#options = options;
  }

  async fetch(request: Request): Promise<Response> {
    const room = route(request);
    if (typeof room !== 'string') return room;
    const origin = request.headers.get('origin') ?? undefined;
    const address = request.headers.get('cf-connecting-ip') ?? '';
    const { 0: webSocket, 1: socket } = new WebSocketPair();
    // With `socket.accept()`, a device that has vanished would keep the object in memory.
    this.#ctx.acceptWebSocket(socket);
    if (this.#makeRoom()) this.#receive(socket, { room, origin, address }, request.url);
    else socket.close(CLOSE.full, 'full');
    return new Response(null, { status: 101, webSocket } as ResponseInit);
  }

  webSocketMessage(socket: ServerSocket, data: string | ArrayBuffer): void {
    const visitor = this.#visitors.get(socket);
    if (visitor) visitor.onMessage(data);
    // The socket has outlived an eviction of the object.
    else attempt(() => socket.close(CLOSE.left, 'restarted'));
  }

  webSocketClose(socket: ServerSocket, code: number): void {
    this.#visitors.get(socket)?.close(code === CLOSE.done ? code : CLOSE.left);
  }

  webSocketError(socket: ServerSocket): void {
    this.#visitors.get(socket)?.close(CLOSE.left);
  }

  /** Called over RPC, which unlike a path cannot be reached by a forwarded request. */
  async removeMembers(user: string | undefined): Promise<void> {
    for (const visitor of this.#at('admitted'))
      if (user === undefined || visitor.user === user) visitor.close(CLOSE.removed, 'removed');
    this.#recheck();
  }

  /** Called over RPC. */
  deleteRoom(): Promise<void> {
    this.#recheck();
    return this.#inTurn(async () => {
      const member = this.#detach('deleted');
      await member?.forget().finally(member.leave);
      await this.#ctx.storage.deleteAll();
    });
  }

  #allows(origin: string | undefined, url: string): boolean {
    const { origins } = this.#options;
    // In development, the page's server and Wrangler have different ports.
    if (!origins && isLoopback(url) && isLoopback(origin ?? '')) return true;
    return isOriginAllowed({ origin, host: new URL(url).host }, origins);
  }

  /** Drops a socket without a ticket if necessary, or idle clients could lock everyone out. */
  #makeRoom(): boolean {
    const isFull = () => this.#visitors.size >= MAX_VISITORS;
    if (isFull()) oldestOfBusiest(this.#at('arrived'))?.close(CLOSE.full, 'full');
    return !isFull();
  }

  #receive(socket: ServerSocket, client: Omit<AuthorizeRequest, 'token'>, url: string): void {
    const visitor: Visitor = new Visitor(socket, client, {
      isOriginAllowed: this.#allows(client.origin, url),
      authorize: this.#options.authorize,
      trustsMembers: this.#options.trustMembers === true,
      canAuthorize: () => canAuthorize(visitor, this.#at('authorizing')),
      onBuffered: () =>
        hoarderAmong(this.#at('admitted'))?.close(CLOSE.flood, 'too many unfinished messages'),
      onAdmitted: (cluster) => {
        displacedBy(visitor, this.#at('admitted'))?.close(
          CLOSE.full,
          'too many sockets of this user or address',
        );
        this.#inTurn(() => this.#link(visitor, cluster)).catch((error) => {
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

  async #link(visitor: Visitor, cluster: string): Promise<void> {
    if (visitor.isClosed) return;
    this.#member ??= await joinAsMember(cluster, this.#ctx, this.#options, {
      onMembersChange: () => this.#restartIdleTimer(),
      onFailure: () => this.#stop(FAILED),
      onError: this.#report,
    });
    if (!visitor.isClosed) this.#member.accept(visitor);
    this.#restartIdleTimer();
  }

  /** A device that has vanished leaves its socket open, so the members count as well. */
  #restartIdleTimer(): void {
    clearTimeout(this.#idleTimer);
    if (this.#member && (this.#member.isAlone || this.#at('admitted').length === 0))
      this.#idleTimer = setTimeout(() => this.#stop('idle'), IDLE_MS);
  }

  /** Any visitor that is still there reconnects, which starts a new member. */
  #stop(reason: string): void {
    this.#inTurn(async () => this.#detach(reason)?.leave()).catch(this.#report);
  }

  /** Closes the sockets first. A visitor that heard a goodbye would no longer count the object as missing. */
  #detach(reason: string): Member | null {
    const member = this.#member;
    this.#member = null;
    clearTimeout(this.#idleTimer);
    for (const visitor of this.#at('admitted')) visitor.close(CLOSE.unavailable, reason);
    return member;
  }

  /** A check that is under way may predate the application's decision, so those visitors start again. */
  #recheck(): void {
    for (const visitor of this.#at('authorizing')) visitor.close(CLOSE.expired, 'access changed');
  }

  #at(stage: Visitor['stage']): Visitor[] {
    return [...this.#visitors.values()].filter((visitor) => visitor.stage === stage);
  }

  #inTurn(work: () => Promise<void>): Promise<void> {
    this.#turn = this.#turn.then(work, work);
    return this.#turn;
  }

  readonly #report = (error: unknown): void => {
    const { onError = log } = this.#options;
    // A hook that throws must not interrupt the cleanup that follows an error.
    Promise.resolve(error).then(onError).catch(log);
  };
}

declare const WebSocketPair: new () => { readonly 0: ServerSocket; readonly 1: ServerSocket };

const log = (error: unknown): void => console.error('[doyen] durableRoom():', error);

const FAILED = "the room failed: see the Worker's log";
/** Long enough for a page to reload. */
const IDLE_MS = 5000;
const MAX_VISITORS = 256;
