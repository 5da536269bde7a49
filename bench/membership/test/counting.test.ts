import { describe, expect, it } from 'vitest';
import { quantile } from '../../statistics.mjs';
import { silence } from '../silence.mjs';

describe('a member’s actual silence', () => {
  const stalls = [
    { id: 'n1', from: 1000, to: 31_000 },
    { id: 'n2', from: 5000, to: 6000 },
  ];

  it('is zero while it runs', () => {
    expect(silence(stalls, 'n1', 500)).toBe(0);
    expect(silence(stalls, 'n1', 60_000)).toBe(0);
    expect(silence(stalls, 'n3', 2000)).toBe(0);
  });

  it('counts from the beginning of its own stall', () => {
    expect(silence(stalls, 'n1', 22_000)).toBe(21_000);
  });

  it('ends once its first message after the stall could have arrived', () => {
    expect(silence(stalls, 'n2', 6050)).toBe(1000);
    expect(silence(stalls, 'n2', 6101)).toBe(0);
  });
});

describe('quantile()', () => {
  it('returns the maximum as the p99 of a small sample', () => {
    expect(quantile([3, 1, 2], 0.99)).toBe(3);
  });

  it('uses the nearest rank in a large sample', () => {
    const values = Array.from({ length: 200 }, (_, at) => at);
    expect(quantile(values, 0.99)).toBe(197);
    expect(quantile(values, 0.5)).toBe(99);
  });
});
