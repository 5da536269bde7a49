import { describe, expect, it } from 'vitest';
import { Stall } from '../../../../../src/engines/mesh/machine/members/stall.ts';

const INTERVAL_MS = 1000;
const MINUTE_MS = 60_000;

describe('a page whose timers fire once per minute', () => {
  it('M19: learns that a minute without input is not a stall', () => {
    const stall = new Stall(INTERVAL_MS, 0);
    const stalls = [1, 2, 3].map((minute) => timer(stall, minute * MINUTE_MS));
    expect(stalls).toEqual([MINUTE_MS, MINUTE_MS, 0]);
    expect(stall.gridMs).toBe(MINUTE_MS);
  });

  it('M19: learns the longest gap when its peer is throttled too', () => {
    const stall = new Stall(INTERVAL_MS, 0);
    for (let minute = 0; minute < 5; minute++) {
      for (const afterMs of [50, 10_000, 10_050]) stall.input(minute * MINUTE_MS + afterMs);
      timer(stall, (minute + 1) * MINUTE_MS);
    }
    expect(stall.gridMs).toBe(MINUTE_MS - 10_050);
  });

  it('M19: never mistakes repeated stalls for throttling while messages arrive', () => {
    const stall = new Stall(INTERVAL_MS, 0);
    const stalls: number[] = [];
    for (let minute = 0; minute < 10; minute++) {
      for (let ms = 400; ms < MINUTE_MS; ms += 400) {
        // The page is paused for half of each minute.
        if (ms < 20_000 || ms > 50_000) stalls.push(stall.input(minute * MINUTE_MS + ms));
      }
      timer(stall, (minute + 1) * MINUTE_MS);
    }
    expect(stall.gridMs).toBe(0);
    expect(stalls.filter((gapMs) => gapMs > 0)).toEqual(new Array(10).fill(30_800));
    expect(stall.isOverdue(10 * MINUTE_MS + 2 * INTERVAL_MS + 1)).toBe(true);
  });
});

/** Fires a timer throttled to one minute and returns the stall length. */
function timer(stall: Stall, now: number): number {
  return stall.input(now, MINUTE_MS - INTERVAL_MS);
}
