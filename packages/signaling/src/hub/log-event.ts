/**
 * One event for the log. Printed, or as JSON, it has neither address nor room. Applications that need them can ask for
 * them: a room id may be all that a stranger needs to enter.
 */
export class LogEvent {
  /**
   * `joined`: a client has entered its room, or come back to it. `refused`: the server has turned it away, before or
   * after that. `closed`: its socket has ended for any other reason.
   */
  declare readonly type: 'joined' | 'refused' | 'closed';
  /** Id under which the room knows the client. */
  declare readonly peer?: string;
  /** The user that `authorize` has named. */
  declare readonly user?: string;
  /** Close code of the socket. */
  declare readonly code?: number;
  /** Why the server closed the socket; missing when the client did. */
  declare readonly reason?: string;
  readonly #client: Pick<LogEvent, 'address' | 'room'>;

  constructor(
    fields: Omit<LogEvent, 'address' | 'room'>,
    client: Pick<LogEvent, 'address' | 'room'>,
  ) {
    Object.assign(this, fields);
    this.#client = client;
  }

  /** Network address of the client, as its limits are counted: of an IPv6 address the first half. */
  get address(): string {
    return this.#client.address;
  }

  get room(): string {
    return this.#client.room;
  }
}
