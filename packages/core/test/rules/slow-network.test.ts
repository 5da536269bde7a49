// Regression: latencies of 50 to 400 ms made links look dead. Late replies were discarded, so the
// timeout never adapted and pings became indirect probes through several peers. With 12 nodes, that
// cost 22.8 kB/s per node instead of 0.6.
import { expect, it } from 'vitest';
import { simulate } from '../../src/testing/simulator/simulate.ts';

it('M13: a slow network without losses costs little more than a fast one', async () => {
  const sim = simulate({ seed: 2, nodes: 12 });
  await sim.run(5_000);
  sim.net.latency([50, 400]);
  await sim.run(3_000);
  const sent = () => sim.ids.reduce((sum, id) => sum + sim.stats(id).bytesSent, 0);
  const before = sent();
  await sim.run(15_000);
  expect((sent() - before) / 15 / sim.ids.length).toBeLessThan(2_000);
});

it('M4: slow links are not mistaken for dead ones', async () => {
  const sim = simulate({ seed: 2, nodes: 12 });
  await sim.run(5_000);
  sim.net.latency([50, 400]);
  await sim.run(60_000);
  const changes = sim.ids.flatMap((id) => {
    return sim.node(id).events.filter(({ type }) => type === 'linkchange');
  });
  expect(changes.length).toBeLessThan(20);
});
