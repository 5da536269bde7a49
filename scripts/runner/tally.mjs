import { readFileSync } from 'node:fs';
import path from 'node:path';
import { stripVTControlCharacters } from 'node:util';

export const EXCERPT_LINES = 20;

/** The results of one or more test suites. */
export class Tally {
  passed = 0;
  /** @type {string[]} */
  failed = [];
  /** @type {string[]} */
  skipped = [];
  /** @type {string[]} The start of each failed test's error, under the test's name. */
  errors = [];
  /** @type {{ file: string, durationMs: number }[]} */
  files = [];
  /** @type {string[]} The titles of the repeats that were left to the nightly run. */
  repeats = [];
  /** @type {Set<string>} The rules that the titles of the other tests cite. */
  rules = new Set();
  /** 0 where it cannot be measured. */
  cpuMs = 0;

  get isEmpty() {
    return this.passed + this.failed.length + this.skipped.length + this.repeats.length === 0;
  }

  /** The rules that only repeats cite, which have therefore lost their test in this run. */
  get untestedRules() {
    return [...new Set(this.repeats.flatMap(rulesOf)).difference(this.rules)];
  }

  fail(name, error = '') {
    this.failed.push(name);
    const lines = stripVTControlCharacters(error).split('\n').slice(0, EXCERPT_LINES);
    if (error) this.errors.push([name, ...lines].join('\n  '));
  }

  add(other) {
    this.passed += other.passed;
    this.failed.push(...other.failed);
    this.skipped.push(...other.skipped);
    this.errors.push(...other.errors);
    this.files.push(...other.files);
    this.repeats.push(...other.repeats);
    this.rules = this.rules.union(other.rules);
    this.cpuMs += other.cpuMs;
  }
}

/** `E3, E4a: elects` cites E3 and E4a. */
function rulesOf(title) {
  return /^[A-Z]\d[\w, ]*:/.exec(title)?.[0].match(/\w+/g) ?? [];
}

/** Formats the last line of a test run, which `.ci/run` parses. */
export function summaryLine({ passed, failed, skipped }) {
  const skips = skipped.length > 0 ? `, ${skipped.length} skipped` : '';
  return `${passed} passed, ${failed.length} failed${skips}`;
}

export function vitestTally(file) {
  const tally = new Tally();
  for (const result of read(file)?.testResults ?? []) {
    const { name, status, message, assertionResults, startTime, endTime } = result;
    tally.files.push({ file: name, durationMs: endTime - startTime });
    for (const { title, fullName, tags, status: verdict, failureMessages } of assertionResults) {
      const isLeftOut = verdict === 'skipped' && process.env.DOYEN_REPEATS === '0';
      if (isLeftOut && tags?.includes('repeat')) {
        tally.repeats.push(title);
        continue;
      }

      for (const rule of rulesOf(title)) tally.rules.add(rule);
      if (verdict === 'passed') tally.passed += 1;
      else if (verdict === 'failed') tally.fail(fullName, failureMessages?.[0]);
      else if (verdict === 'pending') tally.fail(`${fullName}: did not finish, in ${name}`);
      else tally.skipped.push(fullName);
    }
    // A file that fails to load reports no failed tests.
    if (status === 'failed' && !assertionResults.some((test) => test.status === 'failed')) {
      tally.fail(`${name}: ${message.split('\n')[0] || 'a hook failed'}`);
    }
  }
  return tally;
}

export function playwrightTally(file) {
  const tally = new Tally();
  const report = read(file);
  for (const { message } of report?.errors ?? []) tally.fail(message.split('\n')[0]);
  const visit = (suite, above) => {
    for (const { title, tests } of suite.specs ?? []) {
      const name = [...above, title].join(' › ');
      for (const { status, results } of tests) {
        // A flaky test, which passed only on retry, counts as a failure.
        if (status === 'expected') tally.passed += 1;
        else if (status === 'skipped') tally.skipped.push(name);
        else tally.fail(`${name} (${status})`, results?.[0]?.error?.message);
      }
    }
    for (const inner of suite.suites ?? []) visit(inner, [...above, inner.title]);
  };
  for (const suite of report?.suites ?? []) {
    visit(suite, [suite.title]);
    const file = path.join(report.config.rootDir, suite.title);
    tally.files.push({ file, durationMs: durationOf(suite) });
  }
  return tally;
}

/** Adds up the times of a Playwright suite's tests, including those in nested suites. */
function durationOf({ specs = [], suites = [] }) {
  const results = specs.flatMap(({ tests }) => tests).flatMap((test) => test.results);
  const durations = [...results.map(({ duration }) => duration), ...suites.map(durationOf)];
  return durations.reduce((sum, duration) => sum + duration, 0);
}

/** A suite that was killed leaves no report. Its exit code records the failure. */
function read(file) {
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch {
    return undefined;
  }
}
