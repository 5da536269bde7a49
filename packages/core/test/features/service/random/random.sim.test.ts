// To replay one schedule and print its trace:
//   DOYEN_REPLAY=mesh:17 npx vitest run service/random
import { describe, expect, it } from 'vitest';
import { seeds } from '../../../../../../test-support/fault-schedules/schedule-count.ts';
import { TIMEOUT_MS } from '../../../integration/failures.ts';
import type { History } from './history.ts';
import { COMBINATIONS, ENGINES, type Plan, planFor } from './plan.ts';
import { runSchedule } from './schedule.ts';

const REPLAY = process.env['DOYEN_REPLAY'];

/** A sample that never reaches one of these has stopped testing it. */
const REQUIRED_COVERAGE = [
  'once ok',
  'once interrupted',
  'retry',
  'stream ok',
  'stream interrupted',
  'resume',
  'resumable ok',
  'transaction ok',
  'transaction interrupted',
  'once service-closed',
  'connection refused',
  'factory slow',
  'factory failing',
  'factory hanging',
];

function report({ engine, seed, profile, ids }: Plan, { violations }: History): string[] {
  const schedule = `DOYEN_REPLAY=${engine}:${seed} (${profile}, cluster of ${ids.length})`;
  return [...violations].map(([property, detail]) => `${schedule} ${property}: ${detail}`);
}

describe.skipIf(REPLAY)('services and state under random faults', { timeout: TIMEOUT_MS }, () => {
  it.each(ENGINES)('L2, L3, L4, L5, L6, L7, L9, H6: every guarantee holds (%s)', async (engine) => {
    const failures: string[] = [];
    const uncovered = new Set(REQUIRED_COVERAGE);
    for (const seed of seeds(COMBINATIONS, { isTable: true })) {
      const plan = planFor(engine, seed);
      const history = await runSchedule(plan);
      failures.push(...report(plan, history));
      for (const event of history.coverage.keys()) uncovered.delete(event);
    }
    expect(failures).toEqual([]);
    expect([...uncovered]).toEqual([]);
  });

  it('L2, L3: a caller that was evicted retries on the same leader', async () => {
    const plan = planFor('quorum', 26_645_455);
    expect(report(plan, await runSchedule(plan))).toEqual([]);
  });

  it('H6b: an outage that outlasts two turns moves leadership twice', async () => {
    const plan = planFor('tabs', 26_654_950);
    expect(report(plan, await runSchedule(plan))).toEqual([]);
  });

  it('L3: catches a caller that retries an at-most-once method', async () => {
    for (let seed = 1; seed <= COMBINATIONS; seed += 1) {
      const plan: Plan = { ...planFor('tabs', seed), profile: 'crashes' };
      const { violations } = await runSchedule(plan, ['once', 'retried']);
      if (violations.has('at-most-once')) return;
    }
    expect.fail('No schedule exposed the planted bug.');
  });

  it('produces the same trace for the same seed', async () => {
    const trace = async () => (await runSchedule(planFor('mesh', 20))).trace();
    expect(await trace()).toBe(await trace());
  });
});

if (REPLAY) {
  it(`replays ${REPLAY}`, async () => {
    const [name, seed] = REPLAY.split(':');
    const engine = ENGINES.find((known) => known === name);
    if (!engine) throw new RangeError(`DOYEN_REPLAY must be <${ENGINES.join('|')}>:<seed>`);
    const plan = planFor(engine, Number(seed));
    const history = await runSchedule(plan);
    process.stdout.write(`${history.trace()}\n`);
    expect(report(plan, history)).toEqual([]);
  });
}
