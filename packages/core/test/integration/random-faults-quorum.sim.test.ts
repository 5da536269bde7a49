import { describe, expect, it } from 'vitest';
import { failures, TIMEOUT_MS } from './failures.ts';

describe('random faults among voters', { timeout: TIMEOUT_MS }, () => {
  it('Q1, Q6, Q8: one or two voters regain a leader after any faults', async () => {
    expect(await failures({ nodes: 1, count: 3, voting: true })).toEqual([]);
    expect(await failures({ nodes: 2, count: 4, voting: true })).toEqual([]);
  });

  it('Q1, Q2, Q6, Q8, Q9: three voters converge on one leader after any faults', async () => {
    expect(await failures({ nodes: 3, count: 40, voting: true })).toEqual([]);
  });

  it('Q1, Q2, Q6, Q8, Q9: five voters converge on one leader after any faults', async () => {
    expect(await failures({ nodes: 5, count: 8, voting: true })).toEqual([]);
  });
});
