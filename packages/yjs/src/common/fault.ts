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
   * Omit the `node` option, or use one cluster per document.
   */
  | 'leader-absent'
  /**
   * A provider without `node` could not join the other tabs, usually because IndexedDB is failing. It
   * retries with backoff, and after 10 s it connects without them.
   */
  | 'join-failed'
  /**
   * The server's gate has admitted a newer leader. This is normal after a failover. If it repeats,
   * give clusters that cannot reach each other different names, or set `fallback`.
   */
  | 'fenced'
  /**
   * The server denied access or closed the connection with a final `closeCode`. Renew the credentials
   * in `params` or `token`, then call `reconnect()`. Otherwise the leader retries in 30 s, or sooner
   * after 4401 and 4403 if that option is a function. If `closeCode` is 0, the function or the
   * `WebSocket` constructor threw; see `cause` on the leader.
   */
  | 'refused'
  /**
   * The server is unreachable or rejects the handshake, or `params()` or `token()` does not settle.
   * Check those options and `url`. Emitted once per outage, after five failures in a row or a 10 s wait.
   */
  | 'connect-failed'
  /**
   * The socket opens, but syncing never starts. Use `doyenProvider()` with a y-websocket server, and
   * `hocuspocusProvider()` with Hocuspocus.
   */
  | 'sync-failed'
  /**
   * The connection keeps closing with `closeCode` before the server has confirmed the document, so edits
   * are not being saved there. For 1009, raise the message size limit of the server and of any proxy.
   * The leader keeps trying, at least every 30 s.
   */
  | 'upload-failed';

/** A nonfatal problem. The provider keeps running. */
export interface ProviderFault {
  readonly code: ProviderFaultCode;
  readonly message: string;
  /** The ID of the member involved. */
  readonly member?: string;
  /** For `fenced`: the highest epoch that the gate has admitted. */
  readonly highestEpoch?: number;
  /** For `fenced`, `refused` and `upload-failed`: the WebSocket close code. */
  readonly closeCode?: number;
  /** The underlying error. Only the member on which it was thrown has it. */
  readonly cause?: unknown;
}

/** The faults that every member emits (Y14). The index is the wire value, so never reorder this list. */
export const CONNECTION_FAULT_CODES = [
  'refused',
  'connect-failed',
  'sync-failed',
  'upload-failed',
] as const;

/** Why the leader has no working server connection. */
export interface ConnectionFault extends ProviderFault {
  readonly code: (typeof CONNECTION_FAULT_CODES)[number];
}
