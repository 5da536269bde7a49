// Turns the arguments of `npm test` into suites. Loads before dependencies are installed.
import { readdirSync } from 'node:fs';
import path from 'node:path';
import { canCreateNamespaces } from '../../test-support/network/programs.mjs';
import { findMissing } from '../../test-support/programs/program.mjs';
import { root } from '../../test-support/programs/workspace.mjs';
import { PACKAGE_SECONDS } from './package-seconds.mjs';

/** @typedef {import('./suites.mjs').Suite} Suite */

export const PACKAGES = readdirSync(path.join(root, 'packages'), { withFileTypes: true })
  .filter((entry) => entry.isDirectory())
  .map(({ name }) => name);

/**
 * Decides which suites run. A suite with unmet requirements is `blocked`, which is a failure, if it
 * was requested by its own name or with `all`. Otherwise it is `omitted`, as is one that needs a
 * newer Node unless it was named.
 *
 * @param {Suite[]} suites
 * @param {{ all?: boolean, names?: string[] }} selection
 */
export async function plan(suites, { all = false, names = [] }) {
  const { candidates, selected } = select(suites, { all, names });
  const missing = await findMissing(programsOf(selected));
  const runnable = [];
  const blocked = [];
  const omitted = [];
  for (const suite of candidates) {
    const { name, description } = suite;
    const reason = unmetRequirements(suite, missing).join(' ');
    if (!selected.includes(suite)) omitted.push({ name, reason: description });
    else if (!reason) runnable.push(suite);
    else if (names.includes(name) || (all && !isNodeTooOld(suite))) blocked.push({ name, reason });
    else omitted.push({ name, reason });
  }
  return { runnable, blocked, omitted };
}

/**
 * Resolves the names of packages and suites. Packages narrow the `candidates` to the suites that
 * have their test files, and the names of suites then choose among those.
 *
 * @param {Suite[]} suites
 * @param {{ all?: boolean, names?: string[] }} selection
 * @returns {{ candidates: Suite[], selected: Suite[] }}
 */
export function select(suites, { all = false, names = [] }) {
  const packages = PACKAGES.filter((name) => names.includes(name));
  const suiteNames = names.filter((name) => !packages.includes(name));
  // A script such as `lint` cannot be limited to a package, so it runs in full if it is named.
  const scripts = suites.filter(({ name, script }) => script && names.includes(name));
  const candidates = packages.length > 0 ? [...scripts, ...narrow(suites, packages)] : suites;

  const known = candidates.map(({ name }) => name);
  const unknown = suiteNames.find((name) => !known.includes(name));
  if (unknown) {
    const problem =
      packages.length > 0
        ? `no tests of ${packages.join(' or ')} are in a suite named "${unknown}"`
        : `"${unknown}" is neither a package (${PACKAGES.join(', ')}) nor a suite`;
    throw new RangeError(`${problem}. Choose from: ${known.join(', ')}.`);
  }

  const selected = candidates.filter(({ name, isDefault }) => {
    if (all) return true;
    if (suiteNames.length > 0) return suiteNames.includes(name);
    return packages.length > 0 || isDefault;
  });
  return { candidates, selected };
}

/** @param {Suite[]} suites */
export function programsOf(suites) {
  return [...new Set(suites.flatMap(({ programs = [] }) => programs))];
}

/** Returns the suites that have test files of these packages, each limited to those files. */
function narrow(suites, packages) {
  const tests = packages.flatMap((owner) =>
    testFilesOf(owner).map((file) => ({ owner, suite: suiteOf(file, suites) })),
  );
  return suites.flatMap((suite) => {
    const included = tests.filter((test) => test.suite === suite);
    if (included.length === 0) return [];
    const owners = [...new Set(included.map(({ owner }) => owner))];
    const secondsOf = (owner) => PACKAGE_SECONDS[owner]?.[suite.name] ?? suite.seconds;
    return {
      ...suite,
      folders: owners.map((owner) => `packages/${owner}/`),
      workers: Math.min(suite.workers ?? 1, included.length),
      seconds: owners.reduce((sum, owner) => sum + secondsOf(owner), 0),
    };
  });
}

function testFilesOf(name) {
  const folder = path.join('packages', name, 'test');
  return readdirSync(path.join(root, folder), { recursive: true })
    .filter((file) => file.endsWith('.test.ts'))
    .map((file) => path.join(folder, file));
}

/** Node 20 warns that `matchesGlob()` is experimental, so package.json disables that warning. */
function suiteOf(file, suites) {
  return suites.findLast(({ include = [] }) =>
    include.some((glob) => path.matchesGlob(file, glob)),
  );
}

const isNodeTooOld = ({ minNode = 0 }) => Number.parseInt(process.versions.node, 10) < minNode;

function unmetRequirements({ programs = [], needsRoot, minNode }, missing) {
  const advice = programs
    .filter((program) => missing.includes(program))
    .map((program) => program.advice);
  if (needsRoot && !canCreateNamespaces)
    advice.push('Run it as root on Linux: it creates network namespaces.');
  if (isNodeTooOld({ minNode })) advice.push(`Run it on Node ${minNode} or later.`);
  return advice;
}
