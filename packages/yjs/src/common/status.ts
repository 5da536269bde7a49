/** The state of a node's own server connection. Only the leader has one. */
export interface ServerState {
  readonly status: Status;
  readonly isSynced: boolean;
}

/** The connection status, with the same values as in y-websocket. */
export type Status = 'disconnected' | 'connecting' | 'connected';
