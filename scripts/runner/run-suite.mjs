import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { stripVTControlCharacters } from 'node:util';
import { command } from '../../test-support/programs/command.mjs';
import { tool } from '../../test-support/programs/workspace.mjs';
import { CpuMeter } from './cpu-meter.mjs';
import { EXCERPT_LINES, playwrightTally, Tally, vitestTally } from './tally.mjs';

/** How long an interrupted worker has to print its stack. */
const STACK_MS = 2000;
const PROGRESS_REPORTER = path.join(import.meta.dirname, 'progress-reporter.mjs');

/**
 * Runs one suite and returns its results. A crash or a hang is a failure, and leaves no process
 * behind.
 *
 * @param {Pick<import('./suites.mjs').Suite, 'name' | 'script' | 'filters'>} suite
 * @param {object} options
 * @param {string} options.cwd
 * @param {number} options.limitMs
 * @param {number} options.maxSilenceMs
 * @param {(line: string) => void} options.print
 */
export async function runSuite({ name, script, filters = [] }, options) {
  const { cwd, limitMs, maxSilenceMs, print } = options;
  const scratch = mkdtempSync(path.join(tmpdir(), 'doyen-test-'));
  const removeScratch = () => rmSync(scratch, { recursive: true, force: true });
  process.once('exit', removeScratch);
  const report = path.join(scratch, 'report.json');
  const workers = path.join(scratch, 'workers');
  mkdirSync(workers);

  const { file, args, env, shell, readTally } = script
    ? npm(script, report)
    : vitest(name, filters, report);
  let verdict = 'hung';
  let meter;
  const { code, output, timedOut } = await command(file, args, {
    cwd,
    limitMs,
    maxSilenceMs,
    shell,
    env: { ...env, DOYEN_WORKERS: workers },
    quiet: true,
    onSpawn: (pid) => {
      if (process.platform === 'linux') meter = new CpuMeter(pid);
    },
    onLine: (line) => print(stripVTControlCharacters(line)),
    onTimeout: async () => {
      print('The suite has hung. If this machine is just slow, set DOYEN_PATIENCE=3.');
      const files = await interruptWorkers(workers, print);
      if (files.length > 0) verdict += ` in ${files.join(', ')}`;
    },
  });

  const tally = readTally(report);
  tally.cpuMs = meter?.stop() ?? 0;
  removeScratch();
  process.off('exit', removeScratch);

  if (timedOut) {
    tally.fail(`${name}: ${verdict}`);
  } else if (code !== 0 && tally.failed.length === 0) {
    // A script such as the type check has no report, so its last lines stand in for the error.
    const lastLines = output.split('\n').filter(Boolean).slice(-EXCERPT_LINES);
    tally.fail(`${name}: exited with code ${code}`, lastLines.join('\n'));
  } else if (tally.isEmpty) {
    tally.passed += 1;
  }
  return tally;
}

function vitest(project, filters, report) {
  const reporters = [
    '--reporter=default',
    `--reporter=${PROGRESS_REPORTER}`,
    '--reporter=json',
    `--outputFile.json=${report}`,
  ];
  const selection = [`--project=${project}`, ...filters];
  if (process.env.DOYEN_REPEATS === '0') selection.push('--tagsFilter=!repeat');
  return {
    file: process.execPath,
    args: [tool('vitest', 'vitest'), 'run', ...reporters, ...selection],
    env: { NO_COLOR: '1' },
    readTally: vitestTally,
  };
}

function npm(script, report) {
  return {
    file: 'npm',
    args: ['run', '--silent', ...script],
    // Playwright forces colors in its workers, and Node warns if NO_COLOR is also set.
    env: { PLAYWRIGHT_JSON_OUTPUT_NAME: report, NO_COLOR: undefined },
    shell: process.platform === 'win32',
    readTally: script[0].startsWith('test:') ? playwrightTally : () => new Tally(),
  };
}

/**
 * Interrupts each live Vitest worker, and returns the test files that they were running.
 *
 * Workers run with `--trace-sigint`, which prints the JavaScript stack even from an endless loop.
 * A worker that survives the signal cannot run JavaScript at all.
 */
async function interruptWorkers(folder, print) {
  const files = [];
  for (const pid of readdirSync(folder).map(Number).filter(isAlive)) {
    const file = readFileSync(path.join(folder, String(pid)), 'utf8');
    files.push(file);
    print(`Still running: ${file} (process ${pid})`);
    signal(pid, 'SIGINT');
    await sleep(STACK_MS);
    if (isAlive(pid)) print('It has no stack, because it is blocked in native code.');
  }
  return files;
}

function isAlive(pid) {
  return signal(pid, 0);
}

function signal(pid, name) {
  try {
    return process.kill(pid, name);
  } catch {
    // The process has exited.
    return false;
  }
}
