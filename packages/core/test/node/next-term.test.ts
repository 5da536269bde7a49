// The winner of a merge starts a new term even while it is stepping down from the old one.
import { expect, it } from 'vitest';
import { follows, settled } from '../../../../test-support/simulated-cluster.ts';

/** Cuts `n3` off from `n1` and `n2`, whose jobs each take the given time to stop. */
async function splitCluster(stopTimesMs: readonly number[]) {
  const sim = await settled();
  const runs = new Set<{ id: string; signal: AbortSignal }>();
  const overlaps: string[] = [];

  for (const id of ['n1', 'n2']) {
    for (const stopMs of stopTimesMs) {
      const work = async ({ signal }: { signal: AbortSignal }) => {
        if ([...runs].some((other) => other.id !== id)) overlaps.push(id);
        const run = { id, signal };
        runs.add(run);

        await new Promise((resolve) => signal.addEventListener('abort', resolve));
        await sim.sleep(stopMs);
        runs.delete(run);
      };
      void sim.node(id).leadership.lead(work, { drainMs: 20_000 });
    }
  }

  sim.net.partition([['n3']]);
  await sim.run(12_000);

  return {
    sim,
    overlaps,
    leadership: sim.node('n1').leadership,
    workers: () => [...runs].filter(({ signal }) => !signal.aborted).map(({ id }) => id),
    async merge() {
      sim.net.heal();
      await sim.runUntil(() => follows(sim, 'n1'), { withinMs: 8000 });
    },
  };
}

it('J3e: a withdrawal in the next term does not overlap with the successor', async () => {
  const { sim, leadership, overlaps, workers, merge } = await splitCluster([10_000]);
  void leadership.resign();
  await merge();

  leadership.setCandidacy(false);
  await sim.run(15_000);
  expect([workers(), overlaps]).toEqual([['n2'], []]);
});

it.each(['resign', 'transfer', 'setCandidacy'])(
  'J3e: %s() ends the next term immediately, and waits for the work of both',
  async (method) => {
    const { sim, leadership, overlaps, workers, merge } = await splitCluster([8000, 10_000]);
    void leadership.resign();
    await merge();
    await sim.runUntil(() => workers().length === 1);

    if (method === 'resign') void leadership.resign();
    else if (method === 'transfer') void leadership.transfer('n2');
    else leadership.setCandidacy(false);
    expect(workers()).toEqual([]);

    await sim.run(9000);
    expect([workers(), overlaps]).toEqual([['n2', 'n2'], []]);
  },
);

it('J3f: a node that is leaving does not take up the next term', async () => {
  const { sim, leadership, overlaps, workers, merge } = await splitCluster([10_000]);
  void sim.node('n1').leave();
  await merge();
  expect(leadership.isSelf).toBe(false);

  await sim.run(15_000);
  expect([workers(), overlaps]).toEqual([['n2'], []]);
});
