/** After so many misses in a row this node counts a link as quiet (M5). */
export const MAX_MISSES = 3;
/** Answers to older pings than the last few do not count, as they say too little about the present. */
const MAX_AWAITED = 8;
/** With a shorter time-out, a busy event loop in a browser would look like loss. */
const MIN_TIMEOUT_MS = 250;
/** With a longer time-out, this node would suspect a silent member later than M5 says (1.5 s). */
export const MAX_TIMEOUT_MS = 1500;
/** Before the first answer: generous for a mobile network. */
const RTT_INITIAL_MS = 250;
/** Pings that follow each other faster would be lost in the same burst. */
const MIN_BURST_SPACING_MS = 200;

/** This node's pings over one link: when to send the next one, and how the last ones were answered. */
export interface Pings {
  /** Answers missed in a row. */
  misses: number;
  /** Send time of the last ping that was answered. */
  answeredAt: number;
  /** Smoothed round trip, `undefined` before the first answer. */
  rttMs: number | undefined;
  pingAt: number;
  /** The last ping while its answer is awaited. */
  pending: Ping | null;
  /** Pings whose answers may still come. A late answer counts too, and shows how long answers take. */
  sent: Ping[];
}

type Ping = { readonly sequence: number; readonly at: number };

/** When `isPingDue` has something to do. */
export function dueAtOf(pings: Pings): number {
  return pings.pending ? pings.pending.at + timeoutOf(pings) : pings.pingAt;
}

/** Counts the ping under way as missed once its time is up. True when the caller should send a ping now. */
export function isPingDue(pings: Pings, now: number): boolean {
  if (pings.pending && now >= dueAtOf(pings)) {
    pings.pending = null;
    // After a miss this node pings sooner, to tell loss from silence in one second instead of three.
    const spacingMs = Math.max(MIN_BURST_SPACING_MS, timeoutOf(pings) / 2);
    if (++pings.misses < MAX_MISSES) expedite(pings, now + spacingMs);
  }
  return now >= dueAtOf(pings);
}

export function notePing(pings: Pings, ping: Ping, intervalMs: number): void {
  pings.pending = ping;
  if (pings.sent.push(ping) > MAX_AWAITED) pings.sent.shift();
  pings.pingAt = ping.at + intervalMs;
}

/** Takes an answer, unless none of the last pings has its number. */
export function notePong(pings: Pings, sequence: number, now: number): void {
  const index = pings.sent.findIndex((ping) => ping.sequence === sequence);
  const ping = pings.sent.splice(0, index + 1).pop();
  if (!ping) return;
  const { rttMs = now - ping.at } = pings;
  pings.rttMs = rttMs + (now - ping.at - rttMs) / 8;
  pings.answeredAt = ping.at;
  pings.misses = 0;
  if (pings.pending === ping) pings.pending = null;
}

/** Forgets all misses and open pings; the next ping is due at once. */
export function restartPings(pings: Pings, now: number): void {
  pings.pending = null;
  pings.sent = [];
  pings.misses = 0;
  pings.pingAt = now;
}

/** Makes the next ping due at `at` at the latest, or as soon as the ping under way is answered or missed. */
export function expedite(pings: Pings, at: number): void {
  pings.pingAt = Math.min(pings.pingAt, at);
}

/** How long an answer may take: three round trips, inside fixed bounds. */
export function timeoutOf({ rttMs = RTT_INITIAL_MS }: Pings): number {
  return Math.min(Math.max(3 * rttMs, MIN_TIMEOUT_MS), MAX_TIMEOUT_MS);
}
