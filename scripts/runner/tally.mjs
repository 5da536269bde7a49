import { readFileSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';

const EXCERPT_LINES = 20;

/** The results of one or more test suites. */
export class Tally {
  passed = 0;
  /** @type {string[]} */
  failed = [];
  /** @type {string[]} */
  skipped = [];
  /** @type {string[]} The start of each failed test's error, under the test's name. */
  errors = [];

  get isEmpty() {
    return this.passed + this.failed.length + this.skipped.length === 0;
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
  }
}

/** Formats the last line of a test run, which `.ci/run` parses. */
export function summaryLine({ passed, failed, skipped }) {
  const skips = skipped.length > 0 ? `, ${skipped.length} skipped` : '';
  return `${passed} passed, ${failed.length} failed${skips}`;
}

export function vitestTally(file) {
  const tally = new Tally();
  for (const { name, status, message, assertionResults } of read(file)?.testResults ?? []) {
    for (const { fullName, status: verdict, failureMessages } of assertionResults) {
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
  for (const suite of report?.suites ?? []) visit(suite, [suite.title]);
  return tally;
}

/** A suite that was killed leaves no report. Its exit code records the failure. */
function read(file) {
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch {
    return undefined;
  }
}
