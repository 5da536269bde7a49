import { expect, it } from 'vitest';
import { PollingStation } from './polling-station.ts';

/** Counts the vote requests that a voter sends in a minute of failed campaigns. */
function countRequests(options: { maxBackoffMs?: number }): number {
  const station = new PollingStation({}, { backoffFactor: 10, ...options });
  station.isOpposed = true;
  station.run(60_000);
  return station.replies('request-vote').length;
}

it('Q5: maxBackoffMs caps the wait between failed campaigns', () => {
  const byDefault = countRequests({});
  expect(countRequests({ maxBackoffMs: 10_000 })).toBe(byDefault);
  expect(countRequests({ maxBackoffMs: 500 })).toBeGreaterThan(2 * byDefault);
  expect(countRequests({ maxBackoffMs: 60_000 })).toBeLessThan(byDefault);
});
