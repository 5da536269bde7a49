/** Shorter gaps are ordinary scheduling, and no stall (M9). */
const MIN_LIMIT_MS = 1000;
/** After a longer gap something may wait in the queue. Timers of hidden tabs come once a second. */
const PAUSE_MS = 1200;
/** After a gap the event loop hands over all queued messages within this time. */
const DRAIN_MS = 250;
/** A timer that is later than this was throttled by the browser; a busy page delays it less. */
const LATE_MS = 250;
/** When all peers of a hidden page are on such grids too, gaps fill more than this share of its time. */
const QUIET_SHARE = 0.9;
/** Chained timers on a grid may skip one slot by alignment; half a slot more is measured slack. */
const GRID_SLACK = 1.5;

/**
 * Notices when this node itself stood still: a gap between two inputs of any kind is longer than the grid of
 * its timers allows. The others were not silent then; this node did not run (M9, M19).
 */
export class Stall {
  readonly #limitMs: number;
  #inputAt: number;
  #timerAt: number;
  /** Length of the gap before the latest input. */
  gapMs = 0;
  /** Until then, messages that came during the last pause may still be queued. */
  drainedAt = -Infinity;
  /** Since the last timer: the longest gap, and the sum of all gaps above `#limitMs`. */
  #widestMs = 0;
  #quietMs = 0;
  /** For each of the last timers the longest gap before it; 0 when the timer shows no grid. */
  #spacingsMs = [0, 0, 0];

  constructor(heartbeatIntervalMs: number, now: number) {
    this.#limitMs = Math.max(2 * heartbeatIntervalMs, MIN_LIMIT_MS);
    this.#inputAt = now;
    this.#timerAt = now;
  }

  /** Whether this node has stood still until `now`, and no input has shown that yet. */
  isOverdue(now: number): boolean {
    const gapMs = now - this.#inputAt;
    return gapMs > this.#limitMs && gapMs > GRID_SLACK * this.gridMs;
  }

  /** The spacing that the last timers all kept to: one late timer alone is no grid. 0 when one came in time. */
  get gridMs(): number {
    return Math.min(...this.#spacingsMs);
  }

  /**
   * Notes an input; `lateMs`: it is a timer, which came so long after it was due. Gives the length of the gap before
   * it when that was a stall, else 0.
   */
  input(now: number, lateMs?: number): number {
    const gapMs = now - this.#inputAt;
    this.#widestMs = Math.max(this.#widestMs, gapMs);
    if (gapMs > this.#limitMs) this.#quietMs += gapMs;
    if (lateMs !== undefined) this.#learnGrid(now, lateMs);
    const isStall = this.isOverdue(now);
    if (gapMs > PAUSE_MS) this.drainedAt = now + DRAIN_MS;
    this.gapMs = gapMs;
    this.#inputAt = now;
    return isStall ? gapMs : 0;
  }

  /**
   * Browsers let the timers of hidden tabs come on a coarse grid, and a gap that fits this grid is no stall. The
   * grid is as wide as the longest gap between two timers in which no message came either. If messages came during
   * much of that time, the rest of it was a stall, which says nothing about the grid.
   */
  #learnGrid(now: number, lateMs: number): void {
    const spacingMs = now - this.#timerAt;
    const isQuiet = spacingMs <= this.#limitMs || this.#quietMs >= QUIET_SHARE * spacingMs;
    this.#spacingsMs.shift();
    this.#spacingsMs.push(lateMs > LATE_MS && isQuiet ? this.#widestMs : 0);
    this.#timerAt = now;
    this.#widestMs = 0;
    this.#quietMs = 0;
  }
}
