// Voters that are neither up nor down.
import { describe, expect, it } from 'vitest';
import {
  leaderOf,
  led,
  others,
  type VotingOptions,
} from '../../../../test-support/simulated-cluster.ts';
import { JobLog, keepBlocking } from '../../../../test-support/slow-members.ts';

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

  it('Q6c: keeps the new leader steady if its blocks fit into the lease', async () => {
    const { sim, jobs, followers, failOver } = await start({ vote: { stickyMs: 15_000 } });
    keepBlocking(sim, followers.slice(1), { blockMs: 2200, breakMs: 7800 });
    expect(await failOver()).toBeLessThan(25_000);

    await sim.run(60_000);
    expect(jobs.starts).toEqual(followers.slice(0, 1));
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
