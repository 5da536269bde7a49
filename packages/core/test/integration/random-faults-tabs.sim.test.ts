import { describe, expect, it } from 'vitest';
import { failures, TIMEOUT_MS } from './failures.ts';

describe('random faults among the tabs of a browser', { timeout: TIMEOUT_MS }, () => {
  it('B5: one or two tabs regain a leader after any faults', async () => {
    expect(await failures({ nodes: 1, count: 15, tabs: true })).toEqual([]);
    expect(await failures({ nodes: 2, count: 25, tabs: true })).toEqual([]);
  });

  it('B5: three tabs converge on one leader after any faults', async () => {
    expect(await failures({ nodes: 3, count: 38, tabs: true })).toEqual([]);
  });

  it('B5: eight tabs converge on one leader after any faults', async () => {
    expect(await failures({ nodes: 8, count: 7, tabs: true })).toEqual([]);
  });
});
