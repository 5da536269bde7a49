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
  return run(['unit']);
}

async function run(suites: string[]) {
  const PATH = `${folder}:${process.env['PATH']}`;
  const ended = await command(path.join(root, '.ci/run'), suites, {
    limitMs: 60_000,
    quiet: true,
    env: { PATH },
  });
  return {
    code: ended.code,
    last: ended.output.trimEnd().split('\n').at(-1),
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

  test('without arguments, it leaves out only the extra suites', async () => {
    const log = path.join(folder, 'arguments');
    stub('npm', `[ "$1" = test ] && shift 2 && echo "$*" >'${log}'; echo 1 passed, 0 failed`);
    expect(await run([])).toEqual({ code: 0, last: '1 passed, 0 failed' });

    const selection = parseSelection(readFileSync(log, 'utf8').trim().split(' '));
    expect(select(SUITES, selection).selected).toEqual(
      SUITES.filter(({ tier }) => tier !== 'extra'),
    );
  });
});
