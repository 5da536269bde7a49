import path from 'node:path';
import { parseArgs } from 'node:util';
import {
  recordSeed,
  searchOrder,
} from '../../../../../test-support/fault-schedules/mutant-seeds.ts';
import { buildReplicated } from './build.ts';
import { findCounterexample, MUTANTS } from './mutants.ts';
import { PROFILE_NAMES, type ProfileName } from './profiles.ts';
import { runSchedule } from './run-schedule.ts';

const USAGE = `Checks replicated() under random faults in virtual time:

  npm run sim:replicated -- [--count 500] [--profile REGEX] [--first-seed 1]
  npm run sim:replicated -- --replay quorum-lying:17
  npm run sim:replicated -- --mutants REGEX [--count 500]

--replay prints one schedule's events and messages. --mutants replaces each seed in mutants.ts that
no longer catches its mutant.
Profiles: ${PROFILE_NAMES.join(', ')}`;

const print = (line: string) => process.stdout.write(`${line}\n`);
const { values } = parseArgs({
  options: {
    help: { type: 'boolean' },
    count: { type: 'string', default: '500' },
    profile: { type: 'string', default: '' },
    'first-seed': { type: 'string', default: '1' },
    replay: { type: 'string' },
    mutants: { type: 'string' },
  },
});

if (values.help) print(USAGE);
else if (values.replay) await replay(values.replay);
else if (values.mutants) await catchMutants(values.mutants);
else await runMany(positive(values.count), positive(values['first-seed']));

async function runMany(count: number, firstSeed: number): Promise<void> {
  const names = PROFILE_NAMES.filter((name) => name.match(values.profile));
  if (names.length === 0) refuse(`No profile matches ${values.profile}.`);
  const build = await buildReplicated();
  const rows: Record<string, Record<string, number>> = {};
  const total: Record<string, number> = {};
  for (let index = 0; index < count; index++) {
    const name = names[index % names.length] as ProfileName;
    const seed = firstSeed + Math.floor(index / names.length);
    const startedAt = Date.now();
    const { violations, counts } = (await runSchedule(build, name, seed)).history;
    if (violations[0]) fail(`--replay ${name}:${seed}  ${violations[0].split('\n')[0]}`);
    const sample = {
      schedules: 1,
      failed: violations[0] ? 1 : 0,
      ...counts,
      ms: Date.now() - startedAt,
    };
    rows[name] ??= {};
    for (const row of [rows[name], total])
      for (const [key, value] of Object.entries(sample)) row[key] = (row[key] ?? 0) + value;
    if (index % 100 === 99)
      print(
        `${index + 1} of ${count}, ${total['failed']} failed, ${Math.round(process.uptime())} s`,
      );
  }
  console.table({ ...rows, total });
}

async function replay(schedule: string): Promise<void> {
  const [profile, seed] = schedule.split(':');
  const name =
    PROFILE_NAMES.find((each) => each === profile) ?? refuse(`Unknown profile ${profile}.`);
  const { sim, trace, history } = await runSchedule(await buildReplicated(), name, positive(seed), {
    isTraced: true,
  });
  const timeOf = (line: string) => Number.parseFloat(line) || 0;
  const lines = [...sim.trace().split('\n'), ...(trace ?? [])];
  print(lines.sort((a, b) => timeOf(a) - timeOf(b)).join('\n'));
  for (const violation of history.violations) fail(`at ${sim.now} ms, ${violation}`);
}

async function catchMutants(pattern: string): Promise<void> {
  const original = await buildReplicated();
  for (const mutant of MUTANTS.filter(({ name }) => name.match(pattern))) {
    const seeds = searchOrder(mutant.seed, { count: positive(values.count) });
    const found = await findCounterexample(mutant, original, seeds);
    if (!found) fail(`${mutant.name}: survived`);
    else if (found.seed === mutant.seed) print(`${mutant.name}: seed ${found.seed} is current`);
    else {
      recordSeed(path.join(import.meta.dirname, 'mutants.ts'), mutant.name, found.seed);
      print(`${mutant.name}: recorded seed ${found.seed}, ${found.violation}`);
    }
  }
}

function fail(message: string): void {
  print(`FAILED ${message}`);
  process.exitCode = 1;
}

function positive(text = ''): number {
  return /^[1-9]\d*$/.test(text)
    ? Number(text)
    : refuse(`Expected a positive integer, got "${text}".`);
}

function refuse(message: string): never {
  process.stderr.write(`${message}\n\n${USAGE}\n`);
  process.exit(2);
}
