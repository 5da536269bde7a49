import { describe, expect, it } from 'vitest';
import { seeds } from '../../../../test-support/fault-schedules/schedule-count.ts';
import { Dice } from '../../../../test-support/fuzz/dice.ts';
import { TIMEOUT_MS } from '../integration/failures.ts';
import { type Bug, SETUPS, type Setup, versionedCluster } from './versioned-cluster.ts';

const MINUTE = 60_000;
/** The longest turn of a member that fails: a connection that is refused, or a slow job's. */
const TURN_MS = 45_000;

/**
 * Members of mixed versions suffer random faults. Then the newest keep failing, each in its own
 * way, while the others are healthy.
 */
async function runSchedule(setup: Setup, seed: number): Promise<void> {
  const dice = new Dice(seed);
  const count = setup === 'a job in a quorum' ? 3 : 2 + dice.below(3);
  const versions = Array.from({ length: count }, () => dice.below(3));
  const cluster = versionedCluster(setup, versions, { seed });
  const { sim, bugs, versionOf, pause, worker, idleSince } = cluster;
  const kinds: Bug[] = ['throws', 'blocks'];
  if (setup.startsWith('a resource')) kinds.push('refused', 'stuck opening');

  const faults: ((id: string) => unknown)[] = [
    (id) => pause(id, dice.pick([1000, 4000, 15_000])),
    (id) => bugs.set(id, dice.pick(kinds)),
    (id) => bugs.delete(id),
    (id) => void sim.node(id).leadership.resign(),
    async (id) => {
      sim.freeze(id);
      await sim.run(dice.pick([1000, 15_000]));
      sim.thaw(id);
    },
    async (id) => {
      sim.crash(id);
      await sim.run(dice.pick([100, 5000]));
      versionOf.set(id, dice.below(4));
      sim.restart(id);
    },
  ];

  await sim.run(10_000);
  while (sim.now < 2 * MINUTE) {
    const id = dice.pick([worker(), ...sim.awake].filter((each) => sim.awake.includes(each)));
    if (id) await dice.pick(faults)(id);
    await sim.run(dice.pick([100, 1000, 4000, 12_000]));
  }
  bugs.clear();
  await sim.run(2 * MINUTE);
  const where = `${setup}, seed ${seed}`;
  expect(worker(), where).toBeDefined();

  // A quorum needs two members that respond.
  const newestFirst = [...sim.ids].sort((a, b) => versionOf.get(b) - versionOf.get(a));
  const faultyCount = setup === 'a job in a quorum' ? 1 : 1 + dice.below(Math.min(2, count - 1));
  for (const id of newestFirst.slice(0, faultyCount)) bugs.set(id, dice.pick(kinds));
  const from = sim.now;
  await sim.run(8 * MINUTE);

  const { longestMs, totalMs } = idleSince(from);
  expect(longestMs, where).toBeLessThan(faultyCount * 2 * TURN_MS);
  expect(totalMs, where).toBeLessThan(faultyCount * 3 * TURN_MS);
}

it('J9e: two broken versions do not pass the work back and forth', async () => {
  await runSchedule('a resource', 2_665_780);
  await runSchedule('a resource without Web Locks', 2_665_787);
});

describe.each(SETUPS)('%s with mixed versions', (setup) => {
  it('J9, J9d: never leaves a healthy member idle for long', { timeout: TIMEOUT_MS }, async () => {
    for (const seed of seeds(4)) await runSchedule(setup, seed);
  });
});
