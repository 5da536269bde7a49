// One server takes about a thousand handshakes a second.
const SPREAD_MS_PER_SOCKET = 1;
const MIN_SPREAD_MS = 1_000;
const MAX_SPREAD_MS = 30_000;

/** Time in ms over which the clients of so many sockets come back, lest they come all at once. */
export const spreadMsOf = (sockets: number): number =>
  Math.min(Math.max(sockets * SPREAD_MS_PER_SOCKET, MIN_SPREAD_MS), MAX_SPREAD_MS);
