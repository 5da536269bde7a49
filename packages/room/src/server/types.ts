import type { AuthorizeRequest, Origins, Permission } from '@doyen/core/websocket';
import type { Actions, Immutable, ReplicatedOptions } from '../replicated/index.ts';

/** The argument of a room's `authorize`. It extends that of a signaling server's `authorize`. */
export interface RoomRequest extends AuthorizeRequest {
  /**
   * The room's name, or `undefined` if it has a `secret`, because anyone can give a private room
   * any name.
   */
  readonly cluster: string | undefined;
}

/** What `onChange` receives. */
export interface RoomChange<State> extends Pick<RoomRequest, 'roomId' | 'cluster'> {
  /** The state, which has been saved. */
  readonly value: Immutable<State>;
}

/** The room in which an error occurred. Both fields are `undefined` for a server-wide error. */
export interface RoomErrorContext {
  /** The room's id, as `authorize` receives it. */
  readonly roomId: string | undefined;
  /** The room's name. It is also `undefined` for a room with a `secret`. */
  readonly cluster: string | undefined;
}

/**
 * The options of a room's server on any platform. Those that describe the state must match the
 * pages' `joinRoom()`.
 */
export interface BaseServerOptions<State, A extends Actions<State>>
  extends Omit<ReplicatedOptions<State, A>, 'user' | 'persist'> {
  /** A JSON object or array, used if the room has no state yet. */
  readonly initial: State;
  /**
   * Decides whether a visitor may enter, on every connection and before any state is read. Return
   * `false` to deny access. If it throws or takes over 8 s, the visitor is not admitted either, but
   * sees an outage.
   *
   * If it returns a `user`, the page must pass the same one to `joinRoom()`, and can act only as
   * that user. A visitor without a `user` can act as anyone.
   */
  readonly authorize: (
    request: RoomRequest,
  ) => boolean | Permission | Promise<boolean | Permission>;
  /**
   * Called when a room's state has been saved, so that you can copy parts of it to your own tables.
   * It runs at most once a second, except at a shutdown, and always for the last change. Once an
   * action has succeeded in a room, it also runs whenever that room opens, in case a crash or a
   * storage outage made it miss a change.
   *
   * Actions do not wait for it, and its calls for one room do not overlap. If a call throws, or is
   * still running after 30 s, `onError` is called. The call is then retried with the latest value,
   * for up to 10 minutes after the last visitor has left.
   */
  readonly onChange?: (change: RoomChange<NoInfer<State>>) => unknown;
  /**
   * Lets every member submit any user's calls, so that `call.from.user` is no longer authenticated.
   * A room whose pages use `signaling` needs this, because they carry each other's calls through an
   * outage.
   * @defaultValue false
   */
  readonly trustMembers?: boolean;
  /**
   * The origins whose pages may connect, such as `['https://app.example']`. With `'*'`, any page
   * may connect, but `authorize` receives no cookies from pages of other origins.
   * @defaultValue the server's own origin. On localhost without a proxy, any local port is allowed.
   */
  readonly origins?: Origins;
  /**
   * Called when `authorize`, `onChange` or the storage fails. An error that an action throws goes
   * only to its caller.
   *
   * It also receives a room's other faults, limited to five different ones per code per minute. The
   * code `violation` means that a visitor's message was dropped as malformed or too large.
   * On Node, `out-of-memory` means that the room was closed or refused to keep the process alive.
   * @defaultValue `console.error`, with the room's id and name
   */
  readonly onError?: (error: unknown, context: RoomErrorContext) => void;
}

/**
 * The codes that a server's `onError` gets besides faults. The error index lists them.
 *
 * - `violation`: a visitor's message was malformed or too large, and was dropped. If that continues
 *   from one user, check what their page runs, or remove them with `removeMembers()`.
 * - `out-of-memory`: a Node server has closed or refused a room to keep its process alive. Raise
 *   `--max-old-space-size`, or add an instance. The room stays saved, and its pages retry.
 * - `refused-origin`: a page from another origin was refused. If the page is yours, list its origin
 *   in `origins`, or make your proxy pass on the `Host` header.
 * - `refused-request`: a Node server got a request with the wrong path or no `Upgrade` header, or a
 *   flood of empty frames. Correct the URL or the proxy as the message says, or block the sender.
 * - `removed`: a page has tried to enter a deleted room. Give a new room a new name, or open this
 *   one again with `deleteRoom(roomId, { refill: true })`.
 * - `DY002`: PostgreSQL's default isolation level is not `read committed`. Change it as the message
 *   says. PostgreSQL's own errors keep their SQLSTATE as the code.
 * - `DY003`: the PostgreSQL database's encoding is not `UTF8`. Use a database that has it.
 */
export type ServerErrorCode =
  | 'violation'
  | 'out-of-memory'
  | 'refused-origin'
  | 'refused-request'
  | 'removed'
  | 'DY002'
  | 'DY003';

export type AnyOptions = BaseServerOptions<object, Actions<object>>;

/** Options for `deleteRoom()`. */
export interface DeleteOptions {
  /**
   * Lets pages open the room again, even if it was deleted earlier. The next visitor's copy then
   * restores it.
   * @defaultValue false
   */
  readonly refill?: boolean;
}
