import { create } from 'lib0/prng';

/** A seeded source of numbers, uniform in [0, 1). */
export type Random = () => number;

/** Returns an independent random stream for each `purpose`. */
export function seededRandom(seed: number, purpose: number): Random {
  // Multiplicative hashing spreads out neighboring seeds and purposes. The generator needs a
  // positive seed, and its first outputs are correlated for similar seeds, so discard them.
  const mixed = (Math.imul(seed, 0x9e3779b1) ^ Math.imul(purpose + 1, 0x85ebca77)) >>> 0;
  const generator = create(mixed === 0 ? 1 : mixed);
  for (let round = 0; round < 8; round += 1) generator.next();
  return () => generator.next();
}

/** Returns a number in the range. It is an integer if both bounds are. */
export function between(random: Random, [low, high]: readonly [number, number]): number {
  if (Number.isInteger(low) && Number.isInteger(high)) {
    return low + Math.floor(random() * (high - low + 1));
  }
  return low + random() * (high - low);
}
