import { describe, expect, it } from 'vitest';
import { failures, TIMEOUT_MS } from './failures.ts';

describe('random faults', { timeout: TIMEOUT_MS }, () => {
  it('E1, E10, M5: two nodes converge on the right leader after any faults', async () => {
    expect(await failures({ nodes: 2, count: 38 })).toEqual([]);
  });

  it('E1, E10, M5: three nodes converge on the right leader after any faults', async () => {
    expect(await failures({ nodes: 3, count: 28 })).toEqual([]);
  });

  it('E1, E10, M5: four nodes converge on the right leader after any faults', async () => {
    expect(await failures({ nodes: 4, count: 8 })).toEqual([]);
  });
});
