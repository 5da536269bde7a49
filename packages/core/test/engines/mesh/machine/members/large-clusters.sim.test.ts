import { expect, it } from 'vitest';
import { follows, knowsAll, settled } from '../../../../../../../test-support/simulated-cluster.ts';

it("M13: beyond twelve members, a node's ping rate does not grow with the cluster", async () => {
  const rate = async (nodes: number): Promise<number> => {
    const sim = await settled({ nodes }, 'n1');
    const before = sim.stats('n3').messagesSent;
    await sim.run(20_000);
    return (sim.stats('n3').messagesSent - before) / 20;
  };
  const [ten, forty] = [await rate(10), await rate(40)];
  expect(ten).toBeLessThan(20);
  expect(forty).toBeLessThan(26);
});

it('M13: every member of a large cluster detects a crash, and a leader crash within seconds', async () => {
  const sim = await settled({ nodes: 40 }, 'n1');
  sim.crash('n1');
  sim.crash('n23');
  const elapsed = await sim.runUntil(() => follows(sim, 'n10'));
  expect(elapsed).toBeLessThan(8000);
  await sim.runUntil(() => knowsAll(sim), { withinMs: 40_000 });
});
