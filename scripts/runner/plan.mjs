// Turns the arguments of `npm test` into suites. Loads before dependencies are installed.
import { readdirSync } from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { canCreateNamespaces } from '../../test-support/network/programs.mjs';
import { findMissing } from '../../test-support/programs/program.mjs';
import { root } from '../../test-support/programs/workspace.mjs';
import { suiteOf } from './patterns.mjs';

/** @typedef {import('./suites.mjs').Suite} Suite */
/** @typedef {{ all?: boolean, extra?: boolean, names?: string[], except?: string[] }} Selection */

export const PACKAGES = readdirSync(path.join(root, 'packages'), { withFileTypes: true })
  .filter((entry) => entry.isDirectory())
  .map(({ name }) => name);

/**
 * @param {string[]} args
 * @returns {Selection & { repeats?: boolean, resume?: boolean }}
 */
export function parseSelection(args) {
  const { values, positionals } = parseArgs({
    args,
    options: {
      all: { type: 'boolean' },
      extra: { type: 'boolean' },
      repeats: { type: 'boolean' },
      resume: { type: 'boolean' },
      except: { type: 'string', multiple: true },
    },
    allowPositionals: true,
  });
  return { ...values, names: positionals };
}

/**
 * Decides which suites run. A suite with unmet requirements is `blocked`, which is a failure, if it
 * was requested by its name. Otherwise it is `unavailable`, which is a skip. Suites that were not
 * selected are `omitted`.
 *
 * @param {Suite[]} suites
 * @param {Selection} selection
 */
export async function plan(suites, selection) {
  const { names = [] } = selection;
  const { selected, omitted } = select(suites, selection);
  const missing = await findMissing(programsOf(selected));

  const runnable = [];
  const blocked = [];
  const unavailable = [];
  for (const suite of selected) {
    const { name } = suite;
    const reason = unmetRequirements(suite, missing).join(' ');
    if (!reason) runnable.push(suite);
    else if (names.includes(name)) blocked.push({ name, reason });
    else unavailable.push({ name, reason });
  }
  return { runnable, blocked, unavailable, omitted };
}

/**
 * Resolves the names of packages and suites. Packages narrow the candidates to the suites that have
 * their test files, and the other arguments then choose among those.
 *
 * @param {Suite[]} suites
 * @param {Selection} selection
 * @returns {{ selected: Suite[], omitted: Suite[] }}
 */
export function select(suites, { all = false, extra = false, names = [], except = [] }) {
  const packages = PACKAGES.filter((name) => names.includes(name));
  const suiteNames = names.filter((name) => !packages.includes(name));
  // A script such as `lint` cannot be limited to a package, so it runs in full if it is named.
  const scripts = suites.filter(({ name, script }) => script && names.includes(name));
  const candidates = packages.length > 0 ? [...scripts, ...narrow(suites, packages)] : suites;

  const known = candidates.map(({ name }) => name);
  const unknown = [...suiteNames, ...except].find((name) => !known.includes(name));
  if (unknown !== undefined) {
    const problem =
      packages.length > 0
        ? `no tests of ${packages.join(' or ')} are in a suite named "${unknown}"`
        : `"${unknown}" is neither a suite nor a package`;
    const choices = `Suites: ${known.join(', ')}.\nPackages: ${PACKAGES.join(', ')}.`;
    throw new RangeError(`${problem}.\n${choices}`);
  }

  const selected = candidates.filter(({ name, tier }) => {
    if (except.includes(name)) return false;
    if (suiteNames.includes(name)) return true;
    if (tier === 'extra') return extra;
    if (all) return true;
    if (extra || suiteNames.length > 0) return false;
    return packages.length > 0 || tier === 'quick';
  });
  return { selected, omitted: candidates.filter((suite) => !selected.includes(suite)) };
}

/** @param {Suite[]} suites */
export function programsOf(suites) {
  return [...new Set(suites.flatMap(({ programs = [] }) => programs))];
}

/** Returns the suites that have test files of these packages, each limited to those files. */
function narrow(suites, packages) {
  const used = new Set(packages.flatMap(testFilesOf).map((file) => suiteOf(file, suites)));
  const filters = packages.map((name) => `packages/${name}/`);
  return suites.filter((suite) => used.has(suite)).map((suite) => ({ ...suite, filters }));
}

function testFilesOf(name) {
  const folder = path.join('packages', name, 'test');
  return readdirSync(path.join(root, folder), { recursive: true })
    .filter((file) => file.endsWith('.test.ts'))
    .map((file) => path.join(folder, file));
}

function unmetRequirements({ programs = [], needsRoot }, missing) {
  const advice = programs
    .filter((program) => missing.includes(program))
    .map((program) => program.advice);
  if (needsRoot && !canCreateNamespaces)
    advice.push('Run it as root on Linux: it creates network namespaces.');
  return advice;
}
