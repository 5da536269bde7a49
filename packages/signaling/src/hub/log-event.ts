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
  /** The client's peer id. */
  declare readonly peer?: string;
  /** The user id returned by `authorize`. */
  declare readonly user?: string;
  /** Close code of the socket. */
  declare readonly code?: number;
  /** Why the server closed the socket; missing when the client did. */
  declare readonly reason?: string;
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

  /** The room's id, as `authorize` receives it. */
  get roomId(): string {
    return this.#client.roomId;
  }
}
