// @ts-check
// Remembers which suites have passed, and on which inputs, for `npm test -- --resume`.
import { hash } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { Inputs } from './inputs.mjs';

/** @typedef {import('./suites.mjs').Suite} Suite */

export const RECORD = 'node_modules/.cache/passed-suites.json';

export class Passes {
  /** @type {Map<string, string>} The hash of each suite's inputs, as they were before this run. */
  #fingerprints = new Map();
  #file;

  /**
   * @param {string} root
   * @param {Suite[]} suites Every suite.
   * @param {Suite[]} selected Those that this run may run.
   */
  constructor(root, suites, selected) {
    this.#file = path.join(root, RECORD);
    try {
      this.#fingerprints = fingerprintsOf(root, new Inputs(root, suites), selected);
    } catch (error) {
      // Without git, as in a downloaded archive, the tests still have to run.
      this.problem = `The suites' inputs cannot be listed: ${String(error).split('\n')[0]}`;
    }
  }

  /**
   * Whether the suite's last run passed, on the same inputs.
   *
   * @param {Suite} suite
   */
  has({ name }) {
    return this.#fingerprints.has(name) && this.#read()[name] === this.#fingerprints.get(name);
  }

  /**
   * @param {Suite} suite
   * @param {boolean} hasPassed
   */
  set({ name }, hasPassed) {
    const record = {
      ...this.#read(),
      [name]: hasPassed ? this.#fingerprints.get(name) : undefined,
    };
    mkdirSync(path.dirname(this.#file), { recursive: true });
    writeFileSync(this.#file, JSON.stringify(record, null, 2));
  }

  /** @returns {Record<string, unknown>} */
  #read() {
    try {
      const record = JSON.parse(readFileSync(this.#file, 'utf8'));
      return record.constructor === Object ? record : {};
    } catch {
      // A missing or damaged record shows no passes, so every suite runs.
      return {};
    }
  }
}

/**
 * @param {string} root
 * @param {Inputs} inputs
 * @param {Suite[]} suites
 */
function fingerprintsOf(root, inputs, suites) {
  /** @type {Map<string, string>} */
  const hashes = new Map();
  /** @param {string} file */
  const hashOf = (file) =>
    hashes.getOrInsertComputed(file, () => hash('sha256', readFileSync(path.join(root, file))));
  // These choose the seeds, the repeats and the programs. Patience only extends time limits.
  const variables = Object.entries(process.env)
    .filter(([name]) => name.startsWith('DOYEN_') && name !== 'DOYEN_PATIENCE')
    .sort();

  return new Map(
    suites.map((suite) => {
      const files = inputs.of(suite).map((file) => [file, hashOf(file)]);
      const settings = [process.version, variables, suite.filters];
      return [suite.name, hash('sha256', JSON.stringify([settings, files]))];
    }),
  );
}
