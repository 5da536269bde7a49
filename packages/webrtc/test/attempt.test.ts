import { afterEach, expect, it, vi } from 'vitest';
import { Attempt } from '../src/attempt.ts';
import type { Link } from '../src/link.ts';
import type { Signal } from '../src/signal.ts';
import { CANDIDATE } from './fixtures.ts';

afterEach(() => void vi.useRealTimers());

it('W1: the first candidates are sent immediately, and later ones in batches of 50 ms', () => {
  vi.useFakeTimers();
  const batchSizes: number[] = [];
  const post = (_: string, signal: Signal) => {
    if (signal.kind === 'ice') batchSizes.push(signal.candidates.length);
  };
  new Attempt({ id: 1, route: 'route', isOffer: true, self: 'b', other: 'a', post }, (emit) => {
    for (const delayMs of [0, 0, 10, 30, 59, 70]) {
      setTimeout(() => emit({ type: 'candidate', candidate: CANDIDATE }), delayMs);
    }
    return {} as Link;
  });
  vi.advanceTimersByTime(1);
  expect(batchSizes).toEqual([2]);
  vi.runAllTimers();
  expect(batchSizes).toEqual([2, 3, 1]);
});
