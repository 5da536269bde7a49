/** Something that does not work, while the provider goes on. */
export interface ProviderFault {
  /**
   * - `malformed`: bytes of a member, or of the server, broke a rule; they were ignored.
   * - `apply-failed`: the document refused an update, or one of its observers threw.
   * - `too-large`: a message to a member exceeds 16 MiB; the member has not got it.
   * - `leader-absent`: the leader has not opened this room, or has disconnected, so nobody connects
   *   to the server.
   * - `fenced`: the server's gate knows a newer leader than this one; see `highestEpoch`.
   * - `refused`: the server closed the connection for good; see `closeCode`. The leader tries again in 30 s,
   *   or sooner after 4401 and 4403 if `params` is a function. With `closeCode` 0, `params()` or the
   *   `WebSocket` constructor threw; see `cause`.
   * - `connect-failed`: the server is unreachable or rejects the handshake, or `params()` does not settle.
   * - `sync-failed`: the socket opens, but the server does not answer in the y-websocket protocol.
   */
  readonly code:
    | 'malformed'
    | 'apply-failed'
    | 'too-large'
    | 'leader-absent'
    | 'fenced'
    | 'refused'
    | 'connect-failed'
    | 'sync-failed';
  readonly message: string;
  /** Id of the member that it came from. */
  readonly member?: string;
  /** Of `fenced`: the epoch that the gate has admitted. */
  readonly highestEpoch?: number;
  /** Of `fenced` and `refused`: how the server closed the connection. */
  readonly closeCode?: number;
  readonly cause?: unknown;
}
