// Voters that are neither up nor down.
import { describe, expect, it } from 'vitest';
import {
  leaderOf,
  led,
  nextLeader,
  others,
  type VotingOptions,
} from '../../../../../../../../test-support/simulated-cluster.ts';
import { JobLog, keepBlocking } from '../../../../../../../../test-support/slow-members.ts';
import { quorum } from '../../../../../../src/engines/mesh/quorum.ts';
import { simulate } from '../../../../../../src/testing/index.ts';
import { PollingStation, vote } from './polling-station.ts';

async function start(options: VotingOptions = {}) {
  const jobs = new JobLog();
  const sim = await led({ started: jobs.employ, ...options });
  const leader = leaderOf(sim) as string;
  jobs.forget();

  /** Crashes the leader, and returns how long it takes until the job runs again. */
  const failOver = () => {
    sim.crash(leader);
    return sim.runUntil(() => jobs.starts.length > 0);
  };
  return { sim, jobs, leader, followers: others(sim, leader), failOver };
}

describe('a voter that keeps blocking', () => {
  it.each([0, 1])('Q6c: still votes (follower %d)', async (index) => {
    const { sim, followers, failOver } = await start();
    keepBlocking(sim, followers.slice(index, index + 1), { blockMs: 2200, breakMs: 2800 });
    await sim.run(3000);
    expect(await failOver()).toBeLessThan(12_000);
  });

  it.each([1, 2, 3])('Q6c: campaigns if it alone is up to date (seed %d)', async (seed) => {
    const voters = ['n1', 'n2', 'n3'];
    const positions = new Map<string, number>();
    const jobs = new JobLog();
    const sim = simulate({ seed, nodes: 0, started: jobs.employ });
    for (const id of voters) {
      const evidence = () => positions.get(id) ?? 0;
      sim.add(id, { election: () => quorum({ voters, evidence }) });
    }

    const leader = await nextLeader(sim);
    const [, busy] = others(sim, leader);
    positions.set(leader, 1).set(busy, 1);
    keepBlocking(sim, [busy], { blockMs: 2200, breakMs: 2000 });
    await sim.run(3000);

    jobs.forget();
    sim.crash(leader);
    await sim.runUntil(() => jobs.starts.length > 0, { withinMs: 20_000 });
    expect(jobs.starts).toEqual([busy]);
  });

  it('Q6c: keeps the new leader steady if its blocks fit into the lease', async () => {
    const { sim, jobs, followers, failOver } = await start({ vote: { stickyMs: 15_000 } });
    keepBlocking(sim, followers.slice(1), { blockMs: 2200, breakMs: 7800 });
    expect(await failOver()).toBeLessThan(25_000);

    await sim.run(60_000);
    expect(jobs.starts).toEqual(followers.slice(0, 1));
  });

  it('Q6: never restarts the job with blocks just under 1.9 s', async () => {
    const { sim, jobs, followers, failOver } = await start();
    await failOver();
    keepBlocking(
      sim,
      followers.filter((id) => !jobs.starts.includes(id)),
      { blockMs: 1800, breakMs: 730 },
    );

    await sim.run(40_000);
    expect(jobs.starts).toHaveLength(1);
  });

  it('Q6c: does not depose a leader that was elected during its stall', async () => {
    const voters = ['n1', 'n2', 'n3', 'n4', 'n5'];
    const { sim, jobs, followers, failOver } = await start({ vote: { voters, preVote: false } });
    const [first = ''] = followers;
    const elected = failOver();
    void sim.sleep(3000).then(() => sim.pause(first));
    await elected;

    sim.resume(first);
    await sim.run(10_000);
    expect(jobs.starts).toHaveLength(1);
  });
});

it.each([600, 1000, 1400, 5000])(
  'Q6c: a clock jump of %d ms does not shorten a promise',
  async (jumpMs) => {
    const { sim, jobs, leader, followers } = await start();
    sim.net.partition([[leader]]);
    await sim.run(100);

    for (const id of followers) sim.clock(id, { jumpMs });
    expect(await sim.runUntil(() => jobs.starts.length > 0)).toBeGreaterThan(3000);
  },
);

const THREE = ['n1', 'n2', 'n3'];
const FIVE = [...THREE, 'n4', 'n5'];

describe('voters with slow stores or links', () => {
  it.each([
    { writeMs: 800, stickyMs: 3000, withinMs: 10_000 },
    { writeMs: 8000, stickyMs: 15_000, withinMs: 60_000 },
  ])('Q5e: elect a leader with writes of $writeMs ms', async ({ writeMs, stickyMs, withinMs }) => {
    const { sim, jobs, failOver } = await start({ vote: { stickyMs } });
    for (const id of THREE) sim.store(id).delay(writeMs);
    expect(await failOver()).toBeLessThan(withinMs);

    await sim.run(20_000);
    expect(jobs.starts).toHaveLength(1);
  });

  it('Q5e: elect a leader with round trips of 1.6 s', async () => {
    const { sim, jobs, failOver } = await start();
    sim.net.latency([800, 820]);
    await sim.run(20_000);
    expect(await failOver()).toBeLessThan(20_000);

    await sim.run(20_000);
    expect(jobs.starts).toHaveLength(1);
  });
});

describe('a campaign that does not win', () => {
  /** Wins the pre-vote, and returns how long it takes until the next one starts. */
  function campaignMs(act: (station: PollingStation, epoch: number) => void): number {
    const station = new PollingStation({}, { electionTimeoutMs: [3500, 3500] });
    const { epoch } = station.until('request-vote');
    station.hear(vote(epoch, { isPreVote: true }));
    const startedAt = station.now;
    act(station, epoch);

    while (!station.until('request-vote').isPreVote) station.run(10);
    return station.now - startedAt;
  }

  it('Q5e: waits for voters that are alive, but not forever', () => {
    expect(campaignMs(() => undefined)).toBeCloseTo(7500, -2);
  });

  it('Q5e: ends after 1.5 s if the vote is split, however many have failed before', () => {
    const station = new PollingStation({}, { electionTimeoutMs: [3500, 3500], preVote: false });
    const startsAt: number[] = [];
    for (let epoch = 5; epoch <= 8; epoch++) {
      while (station.until('request-vote').epoch < epoch) station.run(10);
      startsAt.push(station.now);
      station.hear(vote(epoch, { denial: 'voted' }));
    }

    const [first = 0] = startsAt;
    expect(startsAt.map((at) => at - first)).toEqual(
      [0, 1500, 3000, 4500].map((ms) => expect.closeTo(ms, -2)),
    );
  });
});

describe('five voters', () => {
  it.each([
    { writeMs: 800, latencyMs: 10, withinMs: 10_000 },
    { writeMs: 2500, latencyMs: 10, withinMs: 30_000 },
    { writeMs: 0, latencyMs: 800, withinMs: 11_000 },
  ])(
    'Q5a: take turns, with writes of $writeMs ms and a latency of $latencyMs ms',
    async ({ writeMs, latencyMs, withinMs }) => {
      const { sim, failOver } = await start({ vote: { voters: FIVE } });
      for (const id of FIVE) sim.store(id).delay(writeMs);
      sim.net.latency([latencyMs, latencyMs + 20]);
      await sim.run(15_000);
      expect(await failOver()).toBeLessThan(withinMs);
    },
  );

  it('Q5a: do not wait longer for a first in line whose own links are slow', async () => {
    const { sim, followers, failOver } = await start({ vote: { voters: FIVE } });
    sim.net.impair(followers[0] as string, { lagMs: 800 });
    await sim.run(15_000);
    expect(await failOver()).toBeLessThan(4400);
  });

  it.each([1, 2, 3])(
    'Q5c: let the winner store its config, although that is slow (seed %d)',
    async (seed) => {
      const { sim, jobs, failOver } = await start({ seed, vote: { voters: FIVE } });
      for (const id of FIVE) sim.store(id).delay(400);
      await failOver();

      await sim.run(10_000);
      expect(jobs.starts).toHaveLength(1);
    },
  );
});

it('Q5a: an outage of its store does not make a voter wait longer in later failovers', async () => {
  const { sim, jobs, leader, followers } = await start({ vote: { voters: FIVE } });
  const [first = '', second = ''] = followers;
  sim.store(second).fail('write');
  sim.restart(second);
  await sim.run(8000);
  sim.store(second).fail(null);
  await sim.runUntil(() => sim.node(second).voters.role === 'voter');

  for (const id of others(sim, leader, first, second)) sim.node(id).leadership.setCandidacy(false);
  await sim.run(4000);
  sim.crash(first);
  sim.leave(leader);
  expect(await sim.runUntil(() => jobs.starts.length > 0)).toBeLessThan(1000);
});
