// The whole test run, from a fresh clone on: `npm test`. Goes on after a failed step, so that one
// run shows every failure, and ends with the line `N passed, N failed`. `npm test -- --bench` also runs
// each benchmark once.
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { nats } from '../test-support/brokers/nats.mjs';
import { redis } from '../test-support/brokers/redis.mjs';
import { chromium, firefox, webkit, xvfb } from './browsers.mjs';
import { command, forwardSignals } from './command.mjs';
import { canCreateNamespaces, coturn, iproute2, nftables } from './network-programs.mjs';
import { provide } from './program.mjs';
import { playwrightTally, summaryLine, Tally, vitestTally } from './tally.mjs';
import { install, nodeProblem, root, tool } from './workspace.mjs';

// The tools write into pipes, which Vitest colours even so when CI is set.
process.env.NO_COLOR ??= '1';

const scratch = mkdtempSync(path.join(tmpdir(), 'doyen-test-'));
const total = new Tally();

async function main() {
  const problem = nodeProblem();
  if (problem) return finish(problem);
  heading('install');
  const problemOfPrograms = provide(...programs).then(
    () => undefined,
    (error) => error.message,
  );
  if (!(await install())) return finish('The dependencies could not be installed.');
  // The other steps find the packages built.
  total.add(await check('types', 'typescript', 'tsc', ['-b'], 300_000));
  process.env.DOYEN_BUILT = '1';
  console.log('\nSteps run side by side from here on; each is told when it has ended.');
  const left = Object.entries(stepsWithPrograms);
  const runWithPrograms = async () => {
    if (!(await problemOfPrograms)) await run(left);
  };
  // The unit tests keep all cores busy. The other steps often wait, so two more of them take their place.
  const unit = run(Object.entries(unitSteps));
  const lanes = [run(Object.entries(steps)), unit, unit];
  await Promise.all(lanes.map((lane) => lane.then(runWithPrograms)));
  if (await problemOfPrograms) return finish(await problemOfPrograms);
  if (process.argv.includes('--bench')) total.add(await bench('bench smoke'));
  return finish();
}

/** Some are for tests that run on Linux only, as WebKitGTK does. */
const programs = [
  ...[chromium, redis, nats],
  ...(process.platform === 'linux' ? [firefox, webkit, xvfb] : []),
  ...(canCreateNamespaces ? [coturn, iproute2, nftables] : []),
];

/** Takes one step after the other from the list. */
async function run(left) {
  for (let next = left.shift(); next; next = left.shift()) {
    const [name, step] = next;
    total.add(await step(name));
  }
}

// A limit is for a hanging step; a healthy one takes a quarter of it.

/** These need nothing but the dependencies, so they begin while programs are installed. */
const steps = {
  'types of the demo': (name) => demoTypes(name),
  lint: (name) => check(name, '@biomejs/biome', 'biome', ['check', '.'], 180_000),
  'package tests': (name) => vitest(name, ['--config', 'scripts/pack/vitest.config.ts'], 900_000),
};
const unitSteps = {
  'isolated unit tests': (name) => vitest(name, ['--project=isolated'], 900_000),
  'unit tests': (name) => vitest(name, ['--project=unit'], 2_700_000),
};

/** These start browsers and servers. The longest comes first, so that all lanes end together. */
const stepsWithPrograms = {
  'browser tests of the demo': (name) => playwright(name, 'demo/playwright.config.ts', 1_800_000),
  'browser tests': (name) => vitest(name, ['--project=browser'], 1_800_000),
  'tests with servers': (name) => vitest(name, ['--project=servers'], 900_000),
  'the examples': (name) => vitest(name, ['--config', 'examples/vitest.config.ts'], 900_000),
};

/** One tool that passes or fails as a whole. */
async function check(name, packageName, binName, args, limitMs) {
  const ended = await node(name, [tool(packageName, binName), ...args], { limitMs });
  return judge(name, ended);
}

async function demoTypes(name) {
  const project = 'demo/tsconfig.json';
  if (!existsSync(path.join(root, project))) return missing(name, project);
  return check(name, 'typescript', 'tsc', ['-p', project, '--noEmit'], 300_000);
}

async function vitest(name, args, limitMs) {
  const report = path.join(scratch, `${name}.json`);
  const reporters = ['--reporter=default', '--reporter=json', `--outputFile.json=${report}`];
  const script = tool('vitest', 'vitest');
  const ended = await node(name, [script, 'run', ...args, ...reporters], { limitMs });
  return judge(name, ended, vitestTally(report));
}

async function playwright(name, config, limitMs) {
  if (!existsSync(path.join(root, config))) return missing(name, config);
  const report = path.join(scratch, `${name}.json`);
  const ended = await node(
    name,
    [tool('@playwright/test', 'playwright'), 'test', '-c', config, '--reporter=list,json'],
    // Its workers force colours, about which Node then warns in every one of them.
    { limitMs, env: { PLAYWRIGHT_JSON_OUTPUT_NAME: report, NO_COLOR: undefined } },
  );
  return judge(name, ended, playwrightTally(report));
}

async function bench(name) {
  const ended = await node(name, ['bench/run.mjs', '--smoke'], { limitMs: 900_000 });
  return judge(name, ended);
}

/** What a step prints comes in one piece, as others print too. */
async function node(name, args, options) {
  const started = Date.now();
  const ended = await command(process.execPath, args, { cwd: root, quiet: true, ...options });
  heading(name);
  process.stdout.write(ended.output);
  console.log(`(${name}: ${((Date.now() - started) / 1000).toFixed(1)} s)`);
  return ended;
}

/** A step that ends badly is a failure even where its report names none. */
function judge(name, { code, timedOut }, tally = new Tally()) {
  if (timedOut) tally.fail(`${name}: over its time limit`);
  else if (code !== 0 && tally.failed.length === 0) tally.fail(`${name}: exit code ${code}`);
  else if (code === 0 && tally.isEmpty) tally.passed += 1;
  return tally;
}

function missing(name, file) {
  const tally = new Tally();
  tally.fail(`${name}: ${file} is not there`);
  return tally;
}

function heading(name) {
  console.log(`\n━━━ ${name} ━━━`);
}

function finish(problem) {
  if (problem) total.fail(problem);
  heading('result');
  for (const name of total.failed) console.log(`failed: ${name}`);
  for (const name of total.skipped) console.log(`skipped: ${name}`);
  console.log(summaryLine(total));
  return total.failed.length === 0;
}

forwardSignals();
process.once('exit', () => rmSync(scratch, { recursive: true, force: true }));
process.exitCode = (await main()) ? 0 : 1;
