import type {
  AuthorizeRequest,
  DurableObjectStorage,
  Origins,
  Permission,
  ServerSocket,
} from '@doyen/core/internal';
import type { Actions, ReplicatedOptions } from '@doyen/core/replicated';

/** Options for `durableRoom()`. Those that describe the state must match the pages' `joinRoom()`. */
export interface DurableRoomOptions<State, A extends Actions<State>>
  extends Omit<ReplicatedOptions<State, A>, 'user' | 'persist'> {
  /** A JSON object or array, used if the room has no state yet. */
  readonly initial: State;
  /**
   * Decides whether a visitor may enter, on every connection and before any state is read. It receives the
   * same request as a signaling server's `authorize`. Return `false` to deny access. If it throws or takes
   * over 8 s, the visitor is not admitted either, but sees an outage. If it returns a `user`, the page must
   * pass the same one to `joinRoom()`, and can act only as that user. A visitor without a `user` can act as anyone.
   */
  readonly authorize: (
    request: AuthorizeRequest,
  ) => boolean | Permission | Promise<boolean | Permission>;
  /**
   * Lets every member submit any user's calls, so that `call.from.user` is no longer authenticated. A room whose
   * pages use `signaling` needs this, because they carry each other's calls through an outage.
   * @defaultValue false
   */
  readonly trustMembers?: boolean;
  /** The origins that may connect. @defaultValue the Worker's own, and on localhost any local port */
  readonly origins?: Origins;
  /**
   * Called when `authorize` or the storage fails, and with the room's other faults: up to five different ones of
   * each code in a minute.
   * @defaultValue console.error
   */
  readonly onError?: (error: unknown) => void;
}

export type AnyOptions = DurableRoomOptions<object, Actions<object>>;

/** The Durable Object of one room. The runtime calls its methods. */
export interface DurableRoom {
  /** A type-only brand that Cloudflare's types require of a Durable Object. */
  readonly __DURABLE_OBJECT_BRAND: never;
  fetch(request: Request): Promise<Response>;
  webSocketMessage(socket: ServerSocket, data: string | ArrayBuffer): void;
  webSocketClose(socket: ServerSocket, code: number, reason: string): void;
  webSocketError(socket: ServerSocket): void;
}

/** The part of a Durable Object's `ctx` that a room uses. */
export interface ObjectContext {
  readonly storage: DurableObjectStorage & { deleteAll(): Promise<void> };
  acceptWebSocket(socket: ServerSocket): void;
}

/** The Durable Object namespace binding in a Worker's `env`. */
export interface RoomNamespace {
  idFromName(name: string): unknown;
  get(id: unknown): { fetch(request: Request): Promise<Response> };
}
