// How a member reaches backend/feed-server.mjs.
import { socketUrl } from '../address.ts';

export interface Order {
  /** Consecutive. */
  readonly id: number;
  /** The position of this change in the server's log. */
  readonly seq: number;
  readonly item: string;
}

export interface Snapshot {
  /** The latest orders, newest first. */
  readonly orders: readonly Order[];
  /** The ID of the newest order. */
  readonly cursor: number;
}

/** The server's close code for a cursor that it cannot replay from. */
export const EXPIRED = 4410;

/** The worker's name is a query string that tells the server whose socket this is. */
export const url = socketUrl(new URL(location.href), `feed/socket?${self.name}`);

/** Rejects if `signal` aborts or the request fails or hangs. Doyen retries after a failure. */
export async function fetchSnapshot(signal: AbortSignal): Promise<Snapshot> {
  const response = await fetch('/feed/snapshot', { signal: AbortSignal.timeout(15_000) });
  if (!response.ok) throw new Error(`Cannot load the orders: HTTP ${response.status}.`);
  const snapshot: Snapshot = await response.json();

  // A request that has been replaced must not overwrite a newer snapshot.
  signal.throwIfAborted();
  return snapshot;
}
