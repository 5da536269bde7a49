// Any change in timing can keep a recorded seed from catching its mutant. The tests then fail instead of
// searching, because a silent search gets slower with every change and hides a checker that has grown weak.
import { readFileSync, writeFileSync } from 'node:fs';

/** The recorded seed, followed by the others up to `count`. */
export function searchOrder(recorded: number, count: number): Set<number> {
  return new Set([recorded, ...Array.from({ length: count }, (_, index) => index + 1)]);
}

/** Rewrites the first `seed` property that follows the string literal `name` in a source file. */
export function recordSeed(file: string, name: string, seed: number): void {
  const source = readFileSync(file, 'utf8');
  const start = Math.max(source.indexOf(`'${name}'`), source.indexOf(`"${name}"`));
  if (start < 0) throw new Error(`recordSeed(): ${file} has no mutant named "${name}".`);
  const rest = source.slice(start).replace(/\bseed: \d+/, `seed: ${seed}`);
  writeFileSync(file, source.slice(0, start) + rest);
}
