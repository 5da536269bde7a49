import { describe, expect, it } from 'vitest';
import { SCHEDULES } from '../../../../test-support/fault-schedules/schedule-count.ts';
import { buildReplicated } from './schedules/build.ts';
import { findCounterexample, MUTANTS } from './schedules/mutants.ts';
import { PROFILE_NAMES } from './schedules/profiles.ts';
import { runSchedule } from './schedules/run-schedule.ts';

const build = await buildReplicated();

describe('random schedules', { timeout: 60_000 * SCHEDULES }, () => {
  it.each(PROFILE_NAMES)('%s keeps its guarantees', async (profile) => {
    for (let seed = 1; seed <= 2 * SCHEDULES; seed++) {
      const { history } = await runSchedule(build, profile, seed);
      expect(history.violations, `npm run sim:replicated -- --replay ${profile}:${seed}`).toEqual(
        [],
      );
      expect(history.counts.writes).toBeGreaterThan(0);
    }
  });

  it('replays a seed exactly, with or without a trace', async () => {
    const first = await runSchedule(build, 'quorum', 1);
    const second = await runSchedule(build, 'quorum', 1, { isTraced: true });
    expect(second.sim.trace()).toBe(first.sim.trace());
    expect(second.history.agreed).toEqual(first.history.agreed);
  });
});

describe('the checker catches a mutant', { timeout: 600_000 }, () => {
  it.each(MUTANTS.map((mutant) => [mutant.name, mutant] as const))('%s', async (_name, mutant) => {
    expect(await findCounterexample(mutant, build)).not.toBeNull();
  });
});
