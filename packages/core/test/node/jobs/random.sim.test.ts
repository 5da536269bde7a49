// To replay one schedule and print its trace:
//   DOYEN_REPLAY=quorum:17 npx vitest run jobs/random
// Append `:3` for a schedule with three versions.
import { describe, expect, it } from 'vitest';
import { seeds } from '../../../../../test-support/fault-schedules/schedule-count.ts';
import { TIMEOUT_MS } from '../../integration/failures.ts';
import { MODES, PROFILE_COUNT, runSchedule } from './schedule.ts';

const REPLAY = process.env['DOYEN_REPLAY'];

describe.skipIf(REPLAY)('a job under random faults', { timeout: TIMEOUT_MS }, () => {
  it.each(MODES)('J1, J2, J3, J4: one member runs it after the last fault (%s)', async (mode) => {
    const problems: string[] = [];
    for (const seed of seeds(3 * PROFILE_COUNT))
      problems.push(...(await runSchedule(mode, seed)).problems);
    expect(problems).toEqual([]);
  });

  it.each(MODES)('J4, J9: so does one of mixed versions (%s)', async (mode) => {
    const problems: string[] = [];
    for (const seed of seeds(PROFILE_COUNT, { isTable: true }))
      problems.push(...(await runSchedule(mode, seed, { versionCount: 3 })).problems);
    expect(problems).toEqual([]);
  });

  it('J3: a preemption does not overlap with canceled work', async () => {
    for (const seed of [13_988_543, 13_988_907])
      expect((await runSchedule('devices', seed)).problems).toEqual([]);
  });
});

if (REPLAY) {
  it(`replays ${REPLAY}`, async () => {
    const [name, seed, versionCount = 1] = REPLAY.split(':');
    const mode = MODES.find((known) => known === name);
    if (!mode) throw new RangeError(`DOYEN_REPLAY must be <${MODES.join('|')}>:<seed>`);
    const { problems, sim } = await runSchedule(mode, Number(seed), {
      versionCount: Number(versionCount),
    });
    process.stdout.write(`${sim.trace()}\n`);
    expect(problems).toEqual([]);
  });
}
