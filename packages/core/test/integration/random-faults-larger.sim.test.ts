import { describe, expect, it } from 'vitest';
import { failures, TIMEOUT_MS } from './failures.ts';

// Split from the smaller clusters so that the two files run in parallel.

describe('random faults', { timeout: TIMEOUT_MS }, () => {
  it('E1, E10, M5: five nodes converge on the right leader after any faults', async () => {
    expect(await failures({ nodes: 5, count: 13 })).toEqual([]);
  });

  it('E1, E10, M5: ten nodes converge on the right leader after any faults', async () => {
    expect(await failures({ nodes: 10, count: 2 })).toEqual([]);
  });

  it('E1, E10, M13: fifteen nodes converge on the right leader after any faults', async () => {
    expect(await failures({ nodes: 15, count: 1 })).toEqual([]);
  });
});
