/** A quiet room stops its heartbeats after about 10 s, and its sockets rest up to 11 s later. */
export const SETTLE_MS = 25_000;
/** A window must be a multiple of this, or its result depends on when it starts. */
export const KEEPALIVE_MS = 20_000;
