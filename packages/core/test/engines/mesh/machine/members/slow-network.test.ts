// A ping's timeout has to adapt to late replies. Otherwise latencies of 50 to 400 ms make links
// look dead, and pings become indirect probes through several peers. With 12 nodes, that costs
// 22.8 kB/s per node instead of 0.6.
import { expect, it } from 'vitest';
import { simulate } from '../../../../../src/testing/simulator/simulate.ts';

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

/**
 * Crashes the leader without a hint, and returns how long the others take to agree on a new one.
 */
async function failoverMs(sim: ReturnType<typeof simulate>): Promise<number> {
  const leaderOf = (id: string) => sim.node(id).leadership.current?.id;
  const crashed = leaderOf('n1') ?? 'n1';
  const survivors = sim.ids.filter((id) => id !== crashed);
  sim.crash(crashed);
  const isLedBy = (leader: string) => survivors.every((id) => leaderOf(id) === leader);
  return sim.runUntil(() => survivors.some(isLedBy), { withinMs: 60_000 });
}

it.each([0.05, 0.2])('M23e: a loss rate of %d is not mistaken for congestion', async (rate) => {
  for (let seed = 1; seed <= 12; seed++) {
    const sim = simulate({ seed, nodes: 3 });
    sim.net.latency([20, 50]);
    await sim.run(5000 + 83 * seed);
    sim.net.loss(rate);
    await sim.run(5000);
    expect(await failoverMs(sim), `seed ${seed}`).toBeLessThan(7000);
  }
});

it.each([3, 10])(
  'M23c: long round trips among %i are not mistaken for congestion',
  async (nodes) => {
    const sim = simulate({ seed: 1, nodes });
    sim.net.latency([600, 700]);
    await sim.run(15_000);
    expect(await failoverMs(sim)).toBeLessThan(10_000);
  },
);
