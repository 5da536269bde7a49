import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { command } from '../../test-support/programs/command.mjs';
import { root } from '../../test-support/source.ts';
import { parseSelection, select } from '../runner/plan.mjs';
import { SUITES } from '../runner/suites.mjs';

const folder = mkdtempSync(path.join(tmpdir(), 'doyen-ci-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function stub(name: string, script: string): void {
  writeFileSync(path.join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
}

/** Runs one suite with a stub npm that prints `lines` and exits with `code`. */
function ciRun(lines: readonly string[], code: number) {
  stub('npm', `printf '%s\\n' ${lines.map((line) => `'${line}'`).join(' ')}\nexit ${code}`);
  stub('micromamba', 'exit 127');
  return run(['unit']);
}

/** Runs everything. Twelve tests pass, and then the installed Node's npm runs `script`. */
function fullRun(
  script: string,
  { canInstall = true, first = 'echo 12 passed, 0 failed', lastLines = 1 } = {},
) {
  stub('npm', first);
  stub('newer-npm', script);
  const install = `while [ "$1" != --prefix ]; do shift; done
    mkdir -p "$2/bin" && cp '${folder}/newer-npm' "$2/bin/npm"`;
  stub('micromamba', canInstall ? install : 'exit 1');
  return run([], lastLines);
}

async function run(suites: string[], lastLines = 1) {
  const PATH = `${folder}:${process.env['PATH']}`;
  const ended = await command(path.join(root, '.ci/run'), suites, {
    limitMs: 60_000,
    quiet: true,
    env: { PATH },
  });
  return {
    code: ended.code,
    last: ended.output.trimEnd().split('\n').slice(-lastLines).join('\n'),
  };
}

describe.runIf(process.platform === 'linux')('.ci/run', () => {
  test('ends with the totals of a passing run', async () => {
    expect(await ciRun(['…', '12 passed, 0 failed'], 0)).toEqual({
      code: 0,
      last: '12 passed, 0 failed',
    });
  });

  test('counts skipped tests as failures', async () => {
    expect(await ciRun(['skipped: x', '12 passed, 0 failed, 2 skipped'], 0)).toEqual({
      code: 1,
      last: '12 passed, 2 failed',
    });
  });

  test('fails when a test failed', async () => {
    expect(await ciRun(['12 passed, 3 failed'], 1)).toEqual({
      code: 1,
      last: '12 passed, 3 failed',
    });
  });

  test('fails when the run exits without printing totals', async () => {
    expect(await ciRun(['Killed'], 137)).toEqual({ code: 1, last: '0 passed, 1 failed' });
  });

  test('fails when nothing was run', async () => {
    expect((await ciRun(['0 passed, 0 failed'], 0)).code).toBe(1);
  });

  test.each([
    ['echo 5 passed, 0 failed', 0, '17 passed, 0 failed'],
    ['echo 5 passed, 1 failed, 1 skipped; exit 1', 1, '17 passed, 2 failed'],
    ['exit 137', 1, '12 passed, 1 failed'],
  ])('a full run adds the results of the newest Node: %s', async (script, code, last) => {
    expect(await fullRun(script)).toEqual({ code, last });
  });

  test('a full run leaves out only the extra suites', async () => {
    const log = path.join(folder, 'arguments');
    const record = `[ "$1" = test ] && shift 2 && echo "$*" >>'${log}'; echo 1 passed, 0 failed`;
    await fullRun(record, { first: record });

    const [oldest = [], newest = []] = readFileSync(log, 'utf8')
      .trim()
      .split('\n')
      .map((line) => select(SUITES, parseSelection(line.split(' '))).selected);
    expect(oldest.filter(({ minNode }) => minNode)).toEqual([]);
    expect(new Set([...oldest, ...newest])).toEqual(
      new Set(SUITES.filter(({ tier }) => tier !== 'extra')),
    );
  });

  test('a full run repeats the failures of its first part at the end', async () => {
    const failure = ['━━━ errors ━━━', 'AssertionError', '━━━ result ━━━', 'failed: a test'];
    const first = `printf '%s\\n' '${failure.join("' '")}' '12 passed, 1 failed'; exit 1`;
    expect(await fullRun('echo 5 passed, 0 failed', { first, lastLines: 5 })).toEqual({
      code: 1,
      last: [...failure, '17 passed, 1 failed'].join('\n'),
    });
  });

  test('a full run fails if the newest Node cannot be installed', async () => {
    expect(await fullRun('', { canInstall: false })).toEqual({
      code: 1,
      last: '12 passed, 1 failed',
    });
  });
});
