import { expect, it } from 'vitest';
import {
  leaderOf,
  led,
  runWatched,
} from '../../../../../../../../test-support/simulated-cluster.ts';
import type { Simulation } from '../../../../../../src/testing/simulator/simulate.ts';

async function stall(sim: Simulation, id: string, times: number, awakeMs = 1000): Promise<void> {
  for (let count = 0; count < times; count++) {
    sim.pause(id);
    await runWatched(sim, 3000);
    sim.resume(id);
    await runWatched(sim, awakeMs);
  }
}

it.each([1, 2, 3, 4, 5])(
  'Q13: a leader that is paused 3 s of every 4 hands over (seed %d)',
  async (seed) => {
    const sim = await led({ seed });
    await stall(sim, 'n1', 2);
    const successor = leaderOf(sim) as string;
    expect(['n2', 'n3']).toContain(successor);
    const { epoch } = sim.node(successor).leadership;
    await stall(sim, 'n1', 10);
    expect(sim.node(successor).leadership).toMatchObject({ isSelf: true, epoch });
  },
);

it('Q13: occasional pauses do not end the term', async () => {
  const sim = await led();
  await stall(sim, 'n1', 3, 15_000);
  expect(sim.node('n1').leadership).toMatchObject({ isSelf: true, epoch: 1 });
});

it('Q13: a stalling leader keeps its term until another voter is a candidate', async () => {
  const sim = await led();
  for (const id of ['n2', 'n3']) sim.node(id).leadership.setCandidacy(false);
  await stall(sim, 'n1', 4);
  expect(sim.node('n1').leadership).toMatchObject({ isSelf: true, epoch: 1 });
  sim.node('n3').leadership.setCandidacy(true);
  await stall(sim, 'n1', 2);
  expect(leaderOf(sim)).toBe('n3');
});

it('Q13: the handover skips a voter that has just crashed', async () => {
  const sim = await led({ vote: { voters: ['n1', 'n2', 'n3', 'n4', 'n5'] } });
  await stall(sim, 'n1', 1);
  sim.pause('n1');
  await sim.run(2900);
  sim.crash('n2');
  sim.resume('n1');
  await sim.run(1000);
  expect(['n3', 'n4', 'n5']).toContain(leaderOf(sim));
});
