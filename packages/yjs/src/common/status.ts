import type { ConnectionFault } from './fault.ts';

/** The state of a node's own server connection. Only the leader has one. */
export interface ServerState {
  readonly status: Status;
  readonly isSynced: boolean;
  readonly isReadOnly?: boolean;
  /** The latest fault of this outage. Every summary repeats it, so `serial` tells a new one apart. */
  readonly failure?: { readonly serial: number; readonly fault: ConnectionFault };
}

/** The connection status, with the same values as in y-websocket. */
export type Status = 'disconnected' | 'connecting' | 'connected';
