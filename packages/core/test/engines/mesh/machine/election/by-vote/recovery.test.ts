import { describe, expect, it } from 'vitest';
import { fixedSeeds } from '../../../../../../../../test-support/fault-schedules/schedule-count.ts';
import {
  isLed,
  knowsAll,
  leaderOf,
  led,
  settle,
} from '../../../../../../../../test-support/simulated-cluster.ts';
import { quorum } from '../../../../../../src/engines/mesh/quorum.ts';

const VOTERS = ['n1', 'n2', 'n3'];

describe('without pre-vote', () => {
  it.each([75, 155])('Q5c: a crashed leader is replaced at a latency of %d ms', async (ms) => {
    for (const seed of fixedSeeds(10)) {
      const sim = await led({ seed, vote: { preVote: false } });
      sim.net.latency([ms - 25, ms + 25]);
      sim.crash(leaderOf(sim) as string);
      expect(await sim.runUntil(() => isLed(sim))).toBeLessThan(10_000);
    }
  });

  it('Q6c: a voter that was paused and cut off does not depose the winner', async () => {
    const voters = [...VOTERS, 'n4', 'n5'];
    for (const seed of fixedSeeds(12)) {
      const sim = await led({ seed, vote: { voters, preVote: false } });
      sim.crash('n1');
      sim.restart('n1');
      // By now, the election timeout of n3 has almost run out.
      await sim.run(3600);

      sim.pause('n3');
      sim.net.partition([['n3']]);
      await sim.run(8000);
      const { epoch } = sim.node('n4').leadership;

      sim.net.heal();
      sim.resume('n3');
      await sim.run(10_000);
      expect(sim.node('n4').leadership.epoch, `seed ${seed}`).toBe(epoch);
    }
  });

  it('Q3c: a non-candidate that alone has the newest evidence leads', async () => {
    const nodes = VOTERS.map((id) => {
      const options = { voters: VOTERS, preVote: false, evidence: () => (id === 'n2' ? 0 : 1) };
      return { id, candidate: id !== 'n3', election: () => quorum(options) };
    });
    const sim = await led({ nodes });

    sim.crash('n1');
    expect(await sim.runUntil(() => leaderOf(sim) === 'n3')).toBeLessThan(5000);
  });

  it('Q5c: a voter that can send but not receive delays a failover by about 20 s', async () => {
    const voters = [...VOTERS, 'n4', 'n5'];
    for (let seed = 1; seed <= 3; seed += 1) {
      const sim = await led({ seed, vote: { voters, preVote: false } });
      const rest = ['n3', 'n4', 'n5'];
      for (const id of rest) sim.net.cut(id, 'n2', { oneWay: true });
      sim.crash('n1');
      expect(await sim.runUntil(() => isLed(sim, rest))).toBeLessThan(27_000);
    }
  });
});

it('Q5d: voters that meet after a silent minute elect a leader without backing off', async () => {
  for (const seed of fixedSeeds(15)) {
    const sim = await led({ seed, latencyMs: [1, 3] });
    sim.net.partition(VOTERS.map((id) => [id]));
    await sim.run(60_000);

    sim.net.heal();
    await sim.runUntil(() => knowsAll(sim));
    expect(await sim.runUntil(() => isLed(sim))).toBeLessThan(500);
  }
});

it('Q0b: a sole founder that restarts empty with the current voters founds no second cluster', async () => {
  const sim = await led({ nodes: VOTERS, vote: { voters: ['n1'] } });
  for (const id of ['n2', 'n3']) await settle(sim, sim.node('n1').voters.add(id));

  sim.net.partition([['n1']]);
  sim.restart('n1', { amnesia: true });
  sim.crash('n1');
  const founder = sim.add('n1', { election: () => quorum({ voters: VOTERS }) });
  await sim.run(30_000);
  expect(founder.leadership.epoch).toBe(0);

  sim.net.heal();
  await sim.runUntil(() => founder.voters.role === 'voter' && isLed(sim));
});
