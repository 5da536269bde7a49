import { expect, it } from 'vitest';
import { type Introduction, isOfferer, parseIntroduction } from '../src/introduction.ts';

const of = (instance: string, startedAt: number): Introduction => ({
  id: 'id',
  instance,
  startedAt,
});

it.each([undefined, null, -1, 0.5, 2 ** 53, '1'])(
  'W2: ignores a peer that started at %j',
  (time) => {
    expect(parseIntroduction(JSON.stringify({ ...of('a', 0), startedAt: time }))).toBeUndefined();
  },
);

it.each([false, true])('W2: exactly one end offers (private: %s)', (isPrivate) => {
  for (const startedAt of [0, 1, 2]) {
    const [a, b] = [of('a', startedAt), of('b', 1)];
    expect(isOfferer(a, b, isPrivate)).toBe(!isOfferer(b, a, isPrivate));
  }
});
