import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { MAX_EPOCH } from '../../src/base/epoch.ts';
import { FencedError, type FencingToken, judge } from '../../src/fence/index.ts';
import { DoyenError } from '../../src/index.ts';
import { token } from './token.ts';

describe('judge', () => {
  it('X1: classifies another cluster as foreign, a lower epoch as stale, and a second holder as a conflict', () => {
    const mark = token(5, 'x');
    expect(judge(null, token(1))).toBe('admitted');
    expect(judge(mark, token(5, 'x'))).toBe('admitted');
    expect(judge(mark, token(6, 'y'))).toBe('admitted');
    expect(judge(mark, token(4, 'x'))).toBe('stale');
    expect(judge(mark, token(5, 'y'))).toBe('conflict');
    for (const epoch of [4, 5, 6]) expect(judge(mark, token(epoch, 'x', 'other'))).toBe('foreign');
  });

  it('X1: admitted epochs never decrease, and each has one holder', async () => {
    const tokens = fc.array(fc.tuple(fc.integer({ min: 1, max: 6 }), fc.constantFrom('x', 'y')));
    await fc.assert(
      fc.property(tokens, (shown) => {
        let mark: FencingToken | null = null;
        const holders = new Map<number, string>();
        for (const [epoch, holder] of shown) {
          const before: number = mark?.epoch ?? 0;
          if (judge(mark, token(epoch, holder)) !== 'admitted') continue;
          mark = token(epoch, holder);
          expect(epoch).toBeGreaterThanOrEqual(before);
          expect(holders.get(epoch) ?? holder).toBe(holder);
          holders.set(epoch, holder);
        }
      }),
    );
  });

  it('X1: throws bad-token unless the epoch is an integer from 1 to MAX_EPOCH', () => {
    const poisoned = [0, -1, 1.5, Number.NaN, Infinity, 2 ** 53 - 1, MAX_EPOCH + 1, 2 ** 60];
    const strange = ['5', 'x', null, undefined, 5n, [5], { valueOf: () => 5 }];
    for (const epoch of [...poisoned, ...strange]) {
      for (const mark of [null, token(4)]) {
        expect(() => judge(mark, token(epoch as number))).toThrow(BAD_TOKEN);
      }
    }
    expect(judge(null, token(MAX_EPOCH))).toBe('admitted');
  });

  it('X1: a token requires a cluster and a holder', () => {
    for (const name of ['', 'line\nbreak', '\ud800', 'x'.repeat(129), 7, null, undefined]) {
      for (const part of ['cluster', 'holder']) {
        expect(() => judge(null, { ...token(1), [part]: name })).toThrow(BAD_TOKEN);
      }
    }
    for (const nothing of [null, undefined, 7, 'token']) {
      expect(() => judge(null, nothing as unknown as FencingToken)).toThrow(BAD_TOKEN);
    }
  });

  it('X1: a token without a numeric epoch is a type error', () => {
    const mark = token(1);
    // @ts-expect-error Random ids are not ordered.
    const guid = () => judge(mark, 'f81d4fae-7dec-11d0-a765-00a0c91e6bf6');
    // @ts-expect-error A random id cannot serve as the epoch.
    const named = () => judge(mark, { cluster: 'c', epoch: 'f81d4fae', holder: 'x' });
    // @ts-expect-error A holder alone provides no ordering.
    const holder = () => judge(mark, { cluster: 'c', holder: 'x' });
    for (const attempt of [guid, named, holder]) expect(attempt).toThrow(BAD_TOKEN);
  });
});

describe('FencedError', () => {
  it('X2: reports the verdict, the high-water mark and that nothing changed', () => {
    const error = new FencedError(token(3), { verdict: 'stale', highestEpoch: 9 });
    expect(error).toBeInstanceOf(DoyenError);
    expect(error).toMatchObject({
      name: 'FencedError',
      code: 'fenced',
      verdict: 'stale',
      highestEpoch: 9,
    });
    expect(error.message).toMatch(/epoch 3 .* epoch 9; nothing changed/);
  });

  it("X2: does not expose another cluster's epoch", () => {
    expect(new FencedError(token(3), { verdict: 'foreign', highestEpoch: 9 }).highestEpoch).toBe(0);
  });
});

const BAD_TOKEN = expect.objectContaining({ name: 'DoyenError', code: 'bad-token' });
