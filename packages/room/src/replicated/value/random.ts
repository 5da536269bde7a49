import { digest } from 'lib0/hash/sha256';

/**
 * Returns a generator of numbers in [0, 1): SHA-256 in counter mode. Similar seeds yield unrelated
 * sequences, and unlike a library's generator, it cannot differ between two members' builds.
 */
export function seededRandom(seed: string): () => number {
  let count = 0;
  return () => {
    const bytes = digest(new TextEncoder().encode(`${seed}#${count++}`)).subarray(0, 6);
    return bytes.reduce((fraction, byte) => (fraction + byte) / 256, 0);
  };
}
