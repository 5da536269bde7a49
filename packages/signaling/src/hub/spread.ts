// A server handles about 1,000 handshakes per second.
const SPREAD_MS_PER_SOCKET = 1;
const MIN_SPREAD_MS = 1_000;
const MAX_SPREAD_MS = 30_000;

/** Returns the window over which to spread reconnects, to avoid a thundering herd. */
export const spreadMsOf = (sockets: number): number =>
  Math.min(Math.max(sockets * SPREAD_MS_PER_SOCKET, MIN_SPREAD_MS), MAX_SPREAD_MS);
