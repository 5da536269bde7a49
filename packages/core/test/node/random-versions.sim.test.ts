import { describe, expect, it } from 'vitest';
import { seeds } from '../../../../test-support/fault-schedules/schedule-count.ts';
import { Dice } from '../../../../test-support/fuzz/dice.ts';
import { TIMEOUT_MS } from '../integration/failures.ts';
import { type Bug, SETUPS, type Setup, versionedCluster } from './versioned-cluster.ts';

const MINUTE = 60_000;
/** The longest turn of a member that fails: a connection that is refused, or a slow job's. */
const TURN_MS = 45_000;

/** The longest time for which a member that keeps hanging gives way. */
const GIVING_WAY_MS = 30 * MINUTE;
/** How long a member that has just started or thawed needs to take over, at most. */
const ARRIVAL_MS = 20_000;

/**
 * Members of mixed versions suffer random faults and outages of their server. Then the newest keep
 * hanging, each in its own way, while the others are healthy.
 */
async function runSchedule(setup: Setup, seed: number): Promise<void> {
  const dice = new Dice(seed);
  const count = setup === 'a job in a quorum' ? 3 : 2 + dice.below(3);
  const versions = Array.from({ length: count }, () => dice.below(3));
  const cluster = versionedCluster(setup, versions, { seed });
  const { sim, bugs, versionOf, pause, worker, idleSince, steps, apis } = cluster;
  const where = `${setup}, seed ${seed}`;
  const isResource = setup.startsWith('a resource');
  const hangs: Bug[] = isResource ? ['blocks', 'stuck opening'] : ['blocks'];
  const errors: Bug[] = isResource ? ['throws', 'refused'] : ['throws'];
  /** Until when each member has an excuse for letting older code run. */
  const excusedUntil = new Map(sim.ids.map((id) => [id, ARRIVAL_MS]));
  const excuse = (id: string, ms: number) =>
    excusedUntil.set(id, Math.max(excusedUntil.get(id), sim.now + ms));
  const problems: string[] = [];

  /** Checks each step of the work, and a call from a random member. */
  async function run(ms: number): Promise<void> {
    const id = dice.pick(sim.awake);
    const own = versionOf.get(id);
    const check = (version: number) => version < own && problems.push(`${id} called old code`);
    apis
      .get(id)
      ?.version()
      .then(check, () => undefined);

    const earlier = steps.length;
    await sim.run(ms);
    for (const [index, step] of steps.entries()) {
      // A run can start before its leader has heard of newer code (J9c).
      const isFirst = !(steps[index - 1]?.id === step.id && steps[index - 1].at > step.at - 1000);
      if (index < earlier || isFirst) continue;
      const isAble = (other: string) => step.at > excusedUntil.get(other);
      const newer = sim.awake.filter((other) => versionOf.get(other) > versionOf.get(step.id));
      if (newer.some(isAble)) problems.push(`${step.id} worked beside ${newer} at ${step.at}`);
    }
  }

  const faults: ((id: string) => unknown)[] = [
    (id) => excuse(id, GIVING_WAY_MS) && pause(id, dice.pick([1000, 4000, 15_000])),
    (id) => excuse(id, GIVING_WAY_MS) && bugs.set(id, dice.pick(hangs)),
    (id) => bugs.set(id, dice.pick(errors)),
    (id) => bugs.delete(id),
    // A device resigns by withdrawing its candidacy for a moment.
    (id) => excuse(id, 2000) && void sim.node(id).leadership.resign(),
    async () => {
      const before = new Map(bugs);
      for (const id of sim.ids) if (!bugs.has(id)) bugs.set(id, dice.pick(errors));
      await run(dice.pick([12_000, 35_000, MINUTE]));
      for (const id of sim.ids) if (!before.has(id)) bugs.delete(id);
    },
    async (id) => {
      sim.freeze(id);
      await run(dice.pick([1000, 15_000]));
      sim.thaw(id);
      excuse(id, ARRIVAL_MS);
    },
    async (id) => {
      sim.crash(id);
      await run(dice.pick([100, 5000]));
      versionOf.set(id, dice.below(4));
      excusedUntil.set(id, sim.now + (hangs.includes(bugs.get(id)) ? GIVING_WAY_MS : ARRIVAL_MS));
      sim.restart(id);
    },
  ];

  await sim.run(10_000);
  while (sim.now < 3 * MINUTE) {
    const id = dice.pick([worker(), ...sim.awake].filter((each) => sim.awake.includes(each)));
    if (id) await dice.pick(faults)(id);
    await run(dice.pick([100, 1000, 4000, 12_000]));
  }
  bugs.clear();
  await run(2 * MINUTE);
  expect(problems.slice(0, 3), where).toEqual([]);
  expect(worker(), where).toBeDefined();

  // A quorum needs two members that respond.
  const newestFirst = [...sim.ids].sort((a, b) => versionOf.get(b) - versionOf.get(a));
  const faultyCount = setup === 'a job in a quorum' ? 1 : 1 + dice.below(Math.min(2, count - 1));
  for (const id of newestFirst.slice(0, faultyCount)) bugs.set(id, dice.pick(hangs));
  const from = sim.now;
  await sim.run(8 * MINUTE);

  const { longestMs, totalMs } = idleSince(from);
  expect(longestMs, where).toBeLessThan(faultyCount * 2 * TURN_MS);
  expect(totalMs, where).toBeLessThan(faultyCount * 3 * TURN_MS);
}

describe.each(SETUPS)('%s with mixed versions', (setup) => {
  it.each(seeds(4))(
    'J9, J9d, H3a: older code runs when, and only when, newer code hangs (seed %i)',
    { timeout: TIMEOUT_MS },
    (seed) => runSchedule(setup, seed),
  );
});
