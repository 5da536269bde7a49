// Assigns test files to suites, for both `npm test` and vitest.config.ts.
import path from 'node:path';

/** @typedef {import('./suites.mjs').Suite} Suite */

/** Takes every file that no other suite claims, so that a mistyped suffix cannot disable a test. */
const FALLBACK = 'unit';

/**
 * Returns the glob patterns of a Vitest project. `NAME.SUITE.test.ts` belongs to that suite, and
 * `NAME.test.ts` to the last suite whose `folder` contains it.
 *
 * @param {Suite} suite
 * @param {Suite[]} suites
 * @returns {{ include: string[], exclude: string[] }}
 */
export function patternsOf(suite, suites) {
  if (suite.name === FALLBACK) {
    const others = suites.filter((other) => other !== suite);
    return { include: ['**/*.test.ts'], exclude: others.flatMap(claimsOf) };
  }

  const later = suites.slice(suites.indexOf(suite) + 1);
  return { include: claimsOf(suite), exclude: later.flatMap(claimsOf) };
}

/**
 * @param {string} file A path from the repository's root.
 * @param {Suite[]} suites
 */
export function suiteOf(file, suites) {
  const isClaimedBy = (suite) => claimsOf(suite).some((glob) => path.matchesGlob(file, glob));
  return suites.findLast(isClaimedBy) ?? suites.find(({ name }) => name === FALLBACK);
}

/** @param {Suite} suite */
function claimsOf({ name, folder, script }) {
  if (script) return [];
  const bySuffix = `**/*.${name}.test.ts`;
  return folder ? [bySuffix, `${folder}/**/+([a-z0-9-]).test.ts`] : [bySuffix];
}
