// To replay one schedule and print its trace:
//   DOYEN_REPLAY=quorum:17 npx vitest run jobs/random
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { SCHEDULES } from '../../../../test-support/fault-schedules/schedule-count.ts';
import { TIMEOUT_MS } from '../sim/failures.ts';
import { MUTANTS } from './mutants.ts';
import { MODES, PROFILE_COUNT, runSchedule } from './schedule.ts';

const REPLAY = process.env['DOYEN_REPLAY'];
const MAX_MUTANT_SEEDS = 20 * PROFILE_COUNT;

describe.skipIf(REPLAY)('a job under random faults', { timeout: TIMEOUT_MS }, () => {
  it.each(MODES)('J1, J2, J3, J4: one member runs it after the last fault (%s)', async (mode) => {
    const problems: string[] = [];
    for (let seed = 1; seed <= 3 * PROFILE_COUNT * SCHEDULES; seed += 1)
      problems.push(...(await runSchedule(mode, seed)).problems);
    expect(problems).toEqual([]);
  });

  it.each(MUTANTS)('J4: a schedule fails if $when', async ({ mode, problem, apply }) => {
    onTestFinished(() => void vi.restoreAllMocks());
    apply();
    for (let seed = 1; seed <= MAX_MUTANT_SEEDS; seed += 1) {
      const { problems } = await runSchedule(mode, seed);
      if (problems.some((each) => problem.test(each))) return;
    }
    expect.fail('No schedule noticed the missing rule.');
  });
});

if (REPLAY) {
  it(`replays ${REPLAY}`, async () => {
    const [name, seed] = REPLAY.split(':');
    const mode = MODES.find((known) => known === name);
    if (!mode) throw new RangeError(`DOYEN_REPLAY must be <${MODES.join('|')}>:<seed>`);
    const { problems, sim } = await runSchedule(mode, Number(seed));
    process.stdout.write(`${sim.trace()}\n`);
    expect(problems).toEqual([]);
  });
}
