// `npm test` installs npm dependencies, builds, runs the suites in suites.mjs and prints their totals.
// It continues after a failure, so that one run reports every problem.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { command, forwardSignals } from './command.mjs';
import { plan, SUITES } from './suites.mjs';
import { playwrightTally, summaryLine, Tally, vitestTally } from './tally.mjs';
import { install, nodeProblem, root, tool } from './workspace.mjs';

const USAGE = 'Usage: npm test [-- --all | -- SUITE...]';
/** Only guards against hangs. The longest suite is `simulations` with CI's extra schedules. */
const SUITE_TIMEOUT_MS = 45 * 60_000;

const reports = mkdtempSync(path.join(tmpdir(), 'doyen-test-'));
const total = new Tally();

async function main() {
  const { values, positionals: names } = parseArgs({
    options: { all: { type: 'boolean' } },
    allowPositionals: true,
  });
  const problem = nodeProblem();
  if (problem) return total.fail(problem);
  if (!(await install())) return total.fail('The dependencies could not be installed.');
  const { runnable, blocked, omitted } = await plan(SUITES, { all: values.all, names });
  for (const { name, reason } of blocked) total.fail(`${name}: ${reason}`);
  if (runnable.length > 0) await runAll(runnable);
  printOmitted(omitted);
}

async function runAll(suites) {
  console.log(`Running: types, ${suites.map(({ name }) => name).join(', ')}`);
  console.log('Each suite prints its output when it finishes.');
  await run({ name: 'types', script: ['typecheck'] });
  process.env.DOYEN_BUILT = '1';
  // Two suites run at a time, except for the benchmarks, which need an idle machine.
  const bench = suites.find(({ name }) => name === 'bench');
  const queue = suites.filter((suite) => suite !== bench);
  const drain = async () => {
    while (queue.length > 0) await run(queue.shift());
  };
  await Promise.all([drain(), drain()]);
  if (bench) await run(bench);
}

async function run({ name, script }) {
  const started = Date.now();
  const report = path.join(reports, `${name}.json`);
  const { code, output, timedOut, tally } = await (script
    ? runScript(script, report)
    : runProject(name, report));
  console.log(`\n━━━ ${name} (${((Date.now() - started) / 1000).toFixed(1)} s) ━━━`);
  process.stdout.write(output);
  if (timedOut) tally.fail(`${name}: timed out`);
  else if (code !== 0 && tally.failed.length === 0) tally.fail(`${name}: exit code ${code}`);
  else if (code === 0 && tally.isEmpty) tally.passed += 1;
  total.add(tally);
}

async function runProject(name, report) {
  const reporters = ['--reporter=default', '--reporter=json', `--outputFile.json=${report}`];
  const args = [tool('vitest', 'vitest'), 'run', `--project=${name}`, ...reporters];
  const result = await capture(process.execPath, args, { env: { NO_COLOR: '1' } });
  return { ...result, tally: vitestTally(report) };
}

async function runScript(script, report) {
  const result = await capture('npm', ['run', '--silent', ...script], {
    // Playwright forces colors in its workers, and Node warns if NO_COLOR is also set.
    env: { PLAYWRIGHT_JSON_OUTPUT_NAME: report, NO_COLOR: undefined },
    shell: process.platform === 'win32',
  });
  return {
    ...result,
    tally: script[0].startsWith('test:') ? playwrightTally(report) : new Tally(),
  };
}

function capture(file, args, options) {
  return command(file, args, { cwd: root, quiet: true, limitMs: SUITE_TIMEOUT_MS, ...options });
}

function printOmitted(omitted) {
  if (omitted.length === 0) return;
  console.log('\n━━━ not run ━━━');
  for (const { name, reason } of omitted) console.log(`${name.padEnd(17)}${reason}`);
  console.log('\nRun one with `npm test -- SUITE`, or everything with `npm test -- --all`.');
}

forwardSignals();
process.once('exit', () => rmSync(reports, { recursive: true, force: true }));
await main().catch((error) => total.fail(`npm test: ${error.message}\n${USAGE}`));
console.log('\n━━━ result ━━━');
for (const name of total.failed) console.log(`failed: ${name}`);
for (const name of total.skipped) console.log(`skipped: ${name}`);
console.log(summaryLine(total));
process.exitCode = total.failed.length === 0 ? 0 : 1;
