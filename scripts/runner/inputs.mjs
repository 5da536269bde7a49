// @ts-check
// Works out which files can change a suite's result.
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { suiteOf } from './patterns.mjs';

/** @typedef {import('./suites.mjs').Suite} Suite */

/** The parts of the repository that a suite may not need. Every other file concerns all suites. */
const PART =
  /^(?:(?:packages|examples)\/(?!common\/)[^/]+|bench|demo|docs\/(?:guide|internals|reference))\//;
const TEST = /\.(test|spec)\.ts$/;
const CODE = /\.(html|m?js|tsx?)$/;
/** Matches a quoted path, or the start of a computed one. */
const QUOTED_PATH = /(?<=['"`])[\w.][\w./-]*(?=['"`]|\$\{)/g;

/**
 * A suite's inputs are all files, except other suites' tests, and the parts that its own tests
 * never reach. They reach a part through a path in their code, such as an import or a guide's name,
 * or through a dependency in a manifest. A part counts whole, so one mention is enough.
 */
export class Inputs {
  #root;
  #files;
  /** @type {Map<string, string>} The part of each workspace package, by name. */
  #packages = new Map();
  /** @type {Map<string, string[]>} The tests of each suite, by name. */
  #tests;
  /** @type {Set<string>} */
  #parts;
  /** @type {Map<string, string[]>} */
  #mentions = new Map();

  /**
   * @param {string} root
   * @param {Suite[]} suites
   * @throws Error outside a git repository.
   */
  constructor(root, suites) {
    const args = ['ls-files', '-z', '--cached', '--others', '--exclude-standard'];
    const listed = execFileSync('git', args, { cwd: root, encoding: 'utf8', stdio: 'pipe' });
    const files = listed.split('\0').filter((file) => file && existsSync(path.join(root, file)));
    this.#root = root;
    this.#files = new Set(files.sort());

    const tests = files.filter((file) => file.endsWith('.test.ts'));
    this.#tests = Map.groupBy(tests, (file) => suiteOf(file, suites)?.name ?? '');
    this.#parts = new Set(files.flatMap((file) => PART.exec(file) ?? []));
    for (const part of this.#parts) this.#packages.set(this.#manifestOf(part).name, part);
  }

  /**
   * @param {Suite} suite
   * @returns {string[]} Sorted paths from the root.
   */
  of({ name, script, readsEverything }) {
    if (script || readsEverything) return [...this.#files];

    const reached = new Set(this.#tests.get(name));
    for (const each of reached) for (const next of this.#mentionsOf(each)) reached.add(next);

    return [...this.#files].filter((file) => {
      const part = PART.exec(file)?.[0];
      return TEST.test(file) ? reached.has(file) : !part || reached.has(part);
    });
  }

  /** @param {string} source A file or a part. */
  #mentionsOf(source) {
    return this.#mentions.getOrInsertComputed(source, () => {
      if (this.#parts.has(source)) return this.#dependenciesOf(source);

      const text = CODE.test(source) ? readFileSync(path.join(this.#root, source), 'utf8') : '';
      const paths = [...new Set(text.match(QUOTED_PATH))].flatMap((quoted) => [
        path.posix.join(path.posix.dirname(source), quoted),
        quoted,
      ]);
      return [source, ...paths].flatMap((each) => this.#named(each));
    });
  }

  /**
   * Returns the file at a path, and the parts that contain it or that it contains.
   *
   * @param {string} target
   */
  #named(target) {
    const folder = path.posix.join(target, '/');
    const parts = [...this.#parts].filter(
      (part) => folder.startsWith(part) || part.startsWith(folder),
    );
    return this.#files.has(target) ? [target, ...parts] : parts;
  }

  /** @param {string} part */
  #dependenciesOf(part) {
    const { dependencies, devDependencies, peerDependencies } = this.#manifestOf(part);
    const names = Object.keys({ ...dependencies, ...devDependencies, ...peerDependencies });
    return names.flatMap((name) => this.#packages.get(name) ?? []);
  }

  /** @param {string} part */
  #manifestOf(part) {
    const file = path.join(this.#root, part, 'package.json');
    return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};
  }
}
