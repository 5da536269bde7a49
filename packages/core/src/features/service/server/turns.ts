/** The time in which one leader tries a service that keeps failing (A6). */
export interface Turn {
  readonly startedAt: number;
  readonly endsAt: number;
}

/** A leader's turn at a factory that throws or hangs. */
export function turnAtFactory(startedAt: number): Turn {
  return { startedAt, endsAt: startedAt + TURN_MS };
}

/**
 * The trouble that `fail()` reports, from the first call until a connection has been useful (H6b).
 * Merely opening does not end it. The server may be refusing only this member, for its old code or
 * token, and can take seconds to do so. That member would then keep all the others offline.
 */
export class Outage {
  /** Whether the service has stayed closed since `fail()`, here or on another leader. */
  isDown = true;
  #turn: Turn | undefined;

  /** This node's turn, which begins at its own first `fail()`. */
  takeTurn(now: number): Turn {
    this.#turn ??= { startedAt: now, endsAt: now + OUTAGE_TURN_MS };
    return this.#turn;
  }

  /** What remains once this node's turn no longer counts. */
  withoutTurn(): Outage | null {
    return this.isDown ? new Outage() : null;
  }
}

/**
 * How long a leader retries a failing factory before a member that has also failed tries again. One
 * of three that could succeed waits for two turns, which is less than a minute. A connection that
 * stays open for this long has been useful.
 */
export const TURN_MS = 20_000;
/**
 * After `fail()`, a leader gets time to sit out a restart of the server. Each turn starts with an
 * attempt, so shorter ones would add to the server's load.
 */
const OUTAGE_TURN_MS = 35_000;
