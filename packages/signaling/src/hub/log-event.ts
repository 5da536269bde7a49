/**
 * An event for the `log` hook. `address` and `roomId` are readable but are omitted when the event
 * is printed or serialized, because a room id may be all that an attacker needs to join.
 */
export class LogEvent {
  /**
   * What happened.
   *
   * - `joined`: the client joined or resumed.
   * - `refused`: the server rejected the client, before or after it joined.
   * - `closed`: the socket closed for any other reason.
   */
  declare readonly type: 'joined' | 'refused' | 'closed';
  /**
   * The client's peer id, which its `node.inspect()` shows as `peer`. A client has none until it
   * has joined.
   */
  declare readonly peer?: string;
  /** The user id returned by `authorize`. */
  declare readonly user?: string;
  /** Close code of the socket. */
  declare readonly code?: number;
  /** Why the server closed the socket; missing when the client did. */
  declare readonly reason?: string;
  /** What caused a denial or a lost upgrade, in words that may change between releases. */
  declare readonly detail?: string;
  /**
   * The `Origin` header of a request that was refused before it reached its room, as at most 128
   * printable characters.
   */
  declare readonly origin?: string;
  readonly #client: Pick<LogEvent, 'address' | 'roomId'>;

  constructor(
    fields: Omit<LogEvent, 'address' | 'roomId'>,
    client: Pick<LogEvent, 'address' | 'roomId'>,
  ) {
    Object.assign(this, fields);
    this.#client = client;
  }

  /** The client address used for rate limiting. For IPv6, this is the /64 prefix. */
  get address(): string {
    return this.#client.address;
  }

  /** The room's id, as `authorize` receives it. Empty if the request's path named no room. */
  get roomId(): string {
    return this.#client.roomId;
  }
}
