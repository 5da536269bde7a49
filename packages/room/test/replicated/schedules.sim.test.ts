import { describe, expect, it } from 'vitest';
import { SCHEDULES, seeds } from '../../../../test-support/fault-schedules/schedule-count.ts';
import { buildReplicated } from './schedules/build.ts';
import { PROFILE_NAMES, PROFILES } from './schedules/profiles.ts';
import { runSchedule } from './schedules/run-schedule.ts';

const build = await buildReplicated();

describe('random schedules', { timeout: 60_000 * SCHEDULES }, () => {
  it.each(PROFILE_NAMES)('%s keeps its guarantees', async (profile) => {
    // Devices have the most profiles, and the longest schedules.
    const perBatch = PROFILES[profile].mode === 'devices' ? 1 : 2;
    for (const seed of seeds(perBatch, { minCount: 2 })) {
      const { history } = await runSchedule(build, profile, seed);
      expect(history.violations, `npm run sim:replicated -- --replay ${profile}:${seed}`).toEqual(
        [],
      );
      expect(history.counts.writes).toBeGreaterThan(0);
    }
  });

  it.each([
    ['R23: reports a rejected call that has left the log of its author', 'rooms-overflow', 2028],
    ['R23: reports such a call after a crash', 'rooms-overflow', 3109],
    ['R8: does not replay a call that the other fork ran earlier and forgot', 'rooms-merges', 2002],
    ['R34: keeps the calls of two forks that overwrite one large value', 'rooms-slow', 666121],
  ] as const)('%s', async (_, profile, seed) => {
    // These seeds were found without redelivery, whose messages would make them other schedules.
    const { history } = await runSchedule(build, profile, seed, { hasRedelivery: false });
    expect(history.violations).toEqual([]);
  });

  it.each([666304, 666341, 666461])(
    'R11, R12: a minority whose flaps stay short does not fork again (seed %i)',
    async (seed) => {
      const { history } = await runSchedule(build, 'devices-flapping', seed);
      expect(history.violations).toEqual([]);
    },
  );

  it('replays a seed exactly, with or without a trace', async () => {
    const first = await runSchedule(build, 'quorum', 1);
    const second = await runSchedule(build, 'quorum', 1, { isTraced: true });
    expect(second.sim.trace()).toBe(first.sim.trace());
    expect(second.history.agreed).toEqual(first.history.agreed);
  });
});
