import { expect, test } from 'vitest';
import { SCHEDULES, seeds } from '../../../../test-support/fault-schedules/schedule-count.ts';
import { buildReplicated } from './schedules/build.ts';
import type { App } from './weeks/apps.ts';
import { runWeek } from './weeks/week.ts';

const build = await buildReplicated();
// The first three always run, because a few other weeks may not contain a single conflict.
const SEEDS = [...new Set([1, 2, 3, ...seeds(3)])];

// The limits keep a check that rejects everything from passing.
test.each<[App, number]>([
  ['ids from call.id', 0.15],
  ['random ids', 0.3],
  ['indexes', 0.35],
  ['highest id + 1', 0.35],
  ['counter ids', 0.55],
  ['early returns', 0.35],
  ['nested items', 0.35],
  ['tuples', 0.35],
  ['a board', 0.35],
])(
  'R34: with %s, a week does what its authors meant or tells them',
  { timeout: 60_000 * SCHEDULES },
  async (app, maxShare) => {
    let [calls, rejected] = [0, 0];
    for (const seed of SEEDS) {
      const { violations, callCount, rejectedCount } = await runWeek(build, app, seed);
      expect(violations, `seed ${seed}`).toEqual([]);
      calls += callCount;
      rejected += rejectedCount;
    }
    expect(rejected).toBeGreaterThan(0);
    expect(rejected / calls).toBeLessThan(maxShare);
  },
);
