/** Identifies the cause of a {@link ProviderFault}. */
export type ProviderFaultCode =
  /** A member or the server sent invalid data, which was ignored. Check what the sender runs. */
  | 'malformed'
  /** Yjs rejected an update, or a document or awareness observer threw. Fix the error in `cause`. */
  | 'apply-failed'
  /** A message to a member exceeded 16 MiB and was not sent. Split the document. */
  | 'too-large'
  /**
   * The leader has not opened this room or has disconnected, so edits cannot reach the server.
   * Open the room on every member, or use one cluster per document.
   */
  | 'leader-absent'
  /**
   * The server's gate has admitted a newer leader. This is normal after a failover. If it repeats,
   * give clusters that cannot reach each other different names, or set `fallback`.
   */
  | 'fenced'
  /**
   * The server closed the connection with a final `closeCode`. Check the credentials in `params`.
   * The leader retries in 30 s, or sooner after 4401 and 4403 if `params` is a function.
   * If `closeCode` is 0, `params()` or the `WebSocket` constructor threw; see `cause`.
   */
  | 'refused'
  /**
   * The server is unreachable or rejects the handshake, or `params()` does not settle. Check `url`
   * and `params`. Emitted once per outage, after five failures in a row or a 10 s wait. Also emitted
   * if an unexpected error, in `cause`, stops this member from connecting.
   */
  | 'connect-failed'
  /** The socket opens, but syncing never starts. Check that the server speaks y-websocket. */
  | 'sync-failed';

/** A nonfatal problem. The provider keeps running. */
export interface ProviderFault {
  readonly code: ProviderFaultCode;
  readonly message: string;
  /** The ID of the member involved. */
  readonly member?: string;
  /** For `fenced`: the highest epoch that the gate has admitted. */
  readonly highestEpoch?: number;
  /** For `fenced` and `refused`: the WebSocket close code. */
  readonly closeCode?: number;
  readonly cause?: unknown;
}
