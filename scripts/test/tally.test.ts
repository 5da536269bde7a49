import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { playwrightTally, summaryLine, Tally, vitestTally } from '../runner/tally.mjs';

const scratch = mkdtempSync(path.join(tmpdir(), 'doyen-tally-'));
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

function report(content: unknown): string {
  const file = path.join(scratch, 'report.json');
  writeFileSync(file, JSON.stringify(content));
  return file;
}

describe('test totals', () => {
  test('lists failed and skipped Vitest tests', () => {
    const assertionResults = [
      { fullName: 'a', status: 'passed' },
      { fullName: 'b', status: 'failed', failureMessages: ['Wrong\nat b.ts'] },
      { fullName: 'c', status: 'skipped' },
      { fullName: 'd', status: 'todo' },
      { fullName: 'e', status: 'pending' },
    ];
    const file = report({
      testResults: [
        { name: 'x', status: 'failed', message: '', assertionResults, startTime: 5, endTime: 12 },
      ],
    });
    expect(vitestTally(file)).toMatchObject({
      passed: 1,
      failed: ['b', 'e: did not finish, in x'],
      skipped: ['c', 'd'],
      errors: ['b\n  Wrong\n  at b.ts'],
      files: [{ file: 'x', durationMs: 7 }],
    });
  });

  test('counts a repeat that was left out as neither passed nor skipped, and checks its rule', () => {
    const repeat = { status: 'skipped', tags: ['repeat'] };
    const assertionResults = [
      { title: 'E3, E4a: elects', status: 'passed', tags: [] },
      { title: 'E4a: elects on Bun', fullName: 'a', ...repeat },
      { title: 'E3, E5: resigns on Bun', fullName: 'b', ...repeat },
    ];
    const file = report({ testResults: [{ name: 'x', status: 'passed', assertionResults }] });
    onTestFinished(() => void vi.unstubAllEnvs());

    vi.stubEnv('DOYEN_REPEATS', '0');
    expect(vitestTally(file)).toMatchObject({ passed: 1, skipped: [], untestedRules: ['E5'] });
    vi.stubEnv('DOYEN_REPEATS', '1');
    expect(vitestTally(file)).toMatchObject({ passed: 1, skipped: ['a', 'b'], repeats: [] });
  });

  test('counts a file that vitest could not load as a failure', () => {
    const broken = { name: 'x.test.ts', status: 'failed', message: 'no\nmore' };
    const file = report({ testResults: [{ ...broken, assertionResults: [] }] });
    expect(vitestTally(file).failed).toEqual(['x.test.ts: no']);
  });

  test('counts Playwright results, treating flaky tests as failures', () => {
    const results = [{ duration: 2, error: { message: '\u001b[31mLate' } }];
    const spec = (title: string, status: string) => ({ title, tests: [{ status, results }] });
    const inner = { title: 'group', specs: [spec('b', 'flaky'), spec('c', 'skipped')] };
    const file = report({
      config: { rootDir: 'e2e' },
      errors: [{ message: 'no server' }],
      suites: [{ title: 'f.ts', specs: [spec('a', 'expected')], suites: [inner] }],
    });
    expect(playwrightTally(file)).toMatchObject({
      passed: 1,
      failed: ['no server', 'f.ts › group › b (flaky)'],
      skipped: ['f.ts › group › c'],
      errors: ['f.ts › group › b (flaky)\n  Late'],
      files: [{ file: path.join('e2e', 'f.ts'), durationMs: 6 }],
    });
  });

  test('mentions skipped tests in the summary only if there are any', () => {
    const tally = Object.assign(new Tally(), { passed: 3, failed: ['a'] });
    expect(summaryLine(tally)).toBe('3 passed, 1 failed');
    tally.skipped.push('b');
    expect(summaryLine(tally)).toBe('3 passed, 1 failed, 1 skipped');
  });
});
