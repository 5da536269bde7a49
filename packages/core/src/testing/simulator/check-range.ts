import { checkValue, formatValue, type Rule } from '../../base/validation.ts';

/** @throws TypeError or RangeError unless `value` is a number from `low` to `high`. */
export function checkNumber(name: string, value: number, low: number, high: number): void {
  if (typeof value !== 'number') {
    throw new TypeError(`${name} must be a number, got ${formatValue(value)}`);
  }
  if (value >= low && value <= high) return;
  throw new RangeError(`${name} must be from ${low} to ${high}, got ${value}`);
}

/** @throws TypeError or RangeError unless `range` is an ordered pair of non-negative numbers. */
export function checkRange(name: string, range: readonly [number, number]): void {
  checkValue(name, range, RANGE);
  const [low, high] = range;
  checkNumber(`${name}[0]`, low, 0, Number.MAX_SAFE_INTEGER);
  checkNumber(`${name}[1]`, high, low, Number.MAX_SAFE_INTEGER);
}

/** @throws TypeError or RangeError unless `kbps` is at least 1. It may be `Infinity`. */
export function checkBandwidth(name: string, kbps: number): void {
  checkNumber(name, kbps, 1, Infinity);
}

const RANGE: Rule = {
  expected: 'an array of two numbers',
  isMet: (value) => Array.isArray(value) && value.length === 2,
};
