// Any change in timing can keep a recorded seed from catching its mutant, so a seed is only where
// the search starts.
import { readFileSync, writeFileSync } from 'node:fs';

/**
 * Enough for a mutant that one schedule in ten catches: it survives fewer than one change of timing
 * in 30,000. A rarer one needs a profile that aims at it.
 */
export const SEARCHED_SEEDS = 100;

/** The recorded seed and those that follow it, `step` apart. */
export function searchOrder(recorded: number, { count = SEARCHED_SEEDS, step = 1 } = {}): number[] {
  return Array.from({ length: count }, (_, index) => recorded + index * step);
}

/** Prints the seed that caught a mutant, unless it is the recorded one. */
export function reportSeed(
  name: string,
  { recorded, found }: { recorded: number; found: number },
): void {
  if (found === recorded) return;
  process.stdout.write(
    `Seed ${recorded} missed the mutant "${name}". Record seed ${found} to skip the search.\n`,
  );
}

/** Rewrites the first `seed` property that follows the string literal `name` in a source file. */
export function recordSeed(file: string, name: string, seed: number): void {
  const source = readFileSync(file, 'utf8');
  const start = Math.max(source.indexOf(`'${name}'`), source.indexOf(`"${name}"`));
  if (start < 0) throw new Error(`recordSeed(): ${file} has no mutant named "${name}".`);
  const rest = source.slice(start).replace(/\bseed: \d+/, `seed: ${seed}`);
  writeFileSync(file, source.slice(0, start) + rest);
}
