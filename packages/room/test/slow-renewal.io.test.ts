// Which page runs the job while tokens take seconds to renew, in virtual time.
import { describe, expect, test, vi } from 'vitest';
import { range } from './replicated/story.ts';
import { startVirtualSite } from './server/virtual-site.ts';

/** Long enough for the first page to get the job from the server. */
const SETTLING_MS = 10_000;
const POLL_MS = 50;

/** When a page's permission expires, counted from the end of `SETTLING_MS`, and for how long. */
type Renewal = readonly [afterMs: number, delayMs: number];

const NEVER: Renewal = [3_600_000, 0];

/**
 * Opens a page with a job for each renewal. The first one leads.
 *
 * @param rounds - How often each renewal happens, with a second in the room between two.
 */
async function play(seed: number, oneWayMs: number, renewals: readonly Renewal[], rounds = 1) {
  const site = startVirtualSite(seed, oneWayMs);
  const settledAt = Date.now() + SETTLING_MS;
  const pages: { isRunning: boolean; starts: number }[] = [];

  for (const [afterMs, delayMs] of renewals) {
    const page = { isRunning: false, starts: 0 };
    let expiresAt = settledAt + afterMs;
    let remaining = rounds;
    const room = await site.visit(`page ${pages.push(page)}`, async () => {
      if (Date.now() < expiresAt) return `${expiresAt}`;
      await new Promise((resolve) => setTimeout(resolve, delayMs));
      remaining -= 1;
      expiresAt = Date.now() + (remaining > 0 ? 1000 : NEVER[0]);
      return `${expiresAt}`;
    });
    void room.node.leadership.lead(({ signal }) => {
      page.isRunning = true;
      page.starts += 1;
      signal.onabort = () => (page.isRunning = false);
    });
  }
  await vi.advanceTimersByTimeAsync(settledAt - Date.now());

  const runningCount = () => pages.filter(({ isRunning }) => isRunning).length;
  let idleMs = 0;
  let overlapMs = 0;
  while (Date.now() < settledAt + 20_000) {
    await vi.advanceTimersByTimeAsync(POLL_MS);
    if (runningCount() === 0) idleMs += POLL_MS;
    if (runningCount() > 1) overlapMs += POLL_MS;
  }
  expect(runningCount()).toBe(1);
  return { starts: pages.map(({ starts }) => starts), idleMs, overlapMs };
}

describe.each([1, 40])('with %i ms each way', (oneWayMs) => {
  // The offsets cover every phase of the heartbeat, and pages that are out together or in turn.
  const offsets = range(12).map((at) => at * 270);

  test.each(offsets)(
    'D53a: a slow renewal by every page does not restart the job (the leader at %i ms)',
    async (offsetMs) => {
      const renewals = [offsetMs, 1000, 1700].map((afterMs): Renewal => [afterMs, 2300]);
      const outcome = await play(offsetMs, oneWayMs, renewals);
      expect(outcome).toEqual({ starts: [1, 0, 0], idleMs: 0, overlapMs: 0 });
    },
  );

  test.each(offsets)(
    'D53a, M24b: followers notice a leader that is back for only a second (from %i ms)',
    async (offsetMs) => {
      const renewals = [200, 100, 0].map((afterMs): Renewal => [offsetMs + afterMs, 2300]);
      const outcome = await play(offsetMs, oneWayMs, renewals, 4);
      expect(outcome).toEqual({ starts: [1, 0, 0], idleMs: 0, overlapMs: 0 });
    },
  );

  test.each(offsets)(
    'D53a: a job is not stopped for a page that has yet to take over (from %i ms)',
    async (offsetMs) => {
      const { idleMs } = await play(offsetMs, oneWayMs, [
        [offsetMs, 4900],
        [offsetMs + 1300, 2000],
      ]);
      expect(idleMs).toBe(0);
    },
  );

  test.each([3000, 4000, 5000, 6000, 7000, 8000])(
    'D53, D53a: a leader that is out for %i ms runs its job until just after a failover',
    async (delayMs) => {
      const { idleMs, overlapMs } = await play(delayMs, oneWayMs, [[0, delayMs], NEVER, NEVER]);
      expect(idleMs).toBe(0);
      expect(overlapMs).toBeLessThan(2500);
    },
  );
});
