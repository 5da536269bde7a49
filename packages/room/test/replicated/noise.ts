import { seededRandom } from '../../../core/src/testing/simulator/sim-random.ts';

/** Text without repetitions. */
export function noise(length: number, seed: number): string {
  const random = seededRandom(seed, 0);
  return new TextDecoder().decode(new Uint8Array(length).map(() => 97 + 26 * random()));
}
