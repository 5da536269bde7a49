// Waits that another layer or package computes its own from. Every other wait lives beside its use.

/** The default interval between pings on a link. */
export const DEFAULT_HEARTBEAT_MS: number = 1000;

/** The default time that a new node waits to meet the others before it may elect itself. */
export const DEFAULT_JOIN_GRACE_MS: number = 3000;

/** The default time from suspicion to eviction. */
export const DEFAULT_SUSPICION_MS = 20_000;

/** The default time for which a leader keeps leadership after others have confirmed a suspicion. */
export const DEFAULT_MIN_LEADER_SUSPICION_MS = 2000;

/** The minimum silence before an unreachable member becomes a suspect (M5). */
export const QUIET_MS = 1500;

/** Timeout for the target of a transfer to take over, in tabs and in elections by rank. */
export const TRANSFER_MS = 5000;

/** How long a node stays ineligible after resigning, unless another leader takes over (E13). */
export const COOLDOWN_MS = 10_000;

/** How long `lead()` waits for its fences to open. */
export const FENCE_TIMEOUT_MS = 10_000;

/** Timeout for leave acknowledgments. */
export const LEAVE_MS = 1000;

/** How long a WebRTC link that is closing waits for its final messages to arrive. */
export const LINGER_MS: number = LEAVE_MS / 2;

/**
 * How long one step of a connection attempt can take. Long enough for TURN over TCP on a slow
 * network, even with a hidden tab's throttled timers.
 */
export const CONNECT_STEP_MS: number = 10_000;

/** How long a WebSocket link waits for the other end's greeting. */
export const GREETING_MS: number = 10_000;

/**
 * The longest delay before redialing an unreachable server. Until then, each side leads by itself.
 */
export const MAX_REDIAL_MS = 2000;

/**
 * How long the first reply over a link that has rested may take. This lets a phone's radio wake up,
 * and still leaves time to replace a dead socket before the page carries on alone (R11).
 */
export const WAKE_REPLY_MS = 2500;
