// How long a leader may stall, in elections by rank.
import { describe, expect, it } from 'vitest';
import { fixedSeeds } from '../../../../../../../../test-support/fault-schedules/schedule-count.ts';
import { eventsOf, settled } from '../../../../../../../../test-support/simulated-cluster.ts';
import { block, JobLog, keepBlocking } from '../../../../../../../../test-support/slow-members.ts';

/** Starts members with a job at 80 ms round trips. `seed` also varies the phase of their pings. */
async function start(nodes: number, seed = 1, options = {}) {
  const jobs = new JobLog();
  const sim = await settled({ nodes, seed, latencyMs: [35, 45], started: jobs.employ, ...options });
  await sim.run(3000 + 97 * seed);
  jobs.forget();
  return { sim, jobs };
}

const SEEDS = fixedSeeds(12);

describe.each([2, 3])('a leader among %d', (nodes) => {
  it.each([
    { taskMs: 2500, starts: [] },
    { taskMs: 3300, starts: ['n2'] },
  ])('E8: after a task of $taskMs ms, starts $starts', async ({ taskMs, starts }) => {
    for (const seed of SEEDS) {
      const { sim, jobs } = await start(nodes, seed);
      await block(sim, ['n1'], { blockMs: taskMs, breakMs: 5000 }, 1);
      expect([seed, jobs.starts, jobs.overlaps]).toEqual([seed, starts, []]);
    }
  });

  it('E8, M22: keeps its job through a task of 2.5 s right after it was hidden', async () => {
    for (const seed of SEEDS) {
      const { sim, jobs } = await start(nodes, seed);
      sim.hide('n1');
      await sim.run(2000);
      sim.pause('n1');
      await sim.run(2100);
      sim.hint('n1', 'silent');
      await sim.run(400);
      sim.resume('n1');
      await sim.run(5000);
      expect([seed, jobs.starts]).toEqual([seed, []]);
    }
  });

  it('E8: steps down in time if an outage follows its stall', async () => {
    for (const seed of SEEDS) {
      const { sim, jobs } = await start(nodes, seed);
      sim.pause('n1');
      await sim.run(2500);
      sim.net.partition([['n1'], sim.running.slice(1)]);
      sim.resume('n1');
      await sim.run(800);
      expect([seed, jobs.runners(sim)]).toEqual([seed, []]);
    }
  });

  it('E8f: steps down if it blocks for longer than it runs', async () => {
    const { sim, jobs } = await start(nodes);
    keepBlocking(sim, ['n1'], { blockMs: 2500, breakMs: 200 });
    await sim.run(6000);
    expect(jobs.starts).toEqual(['n2']);
    await sim.run(60_000);
    expect([jobs.starts, jobs.overlaps]).toEqual([['n2'], []]);
  });

  it('E8f: keeps its job if it is hidden, and stalls for 2 s in every 7', async () => {
    const { sim, jobs } = await start(nodes);
    sim.hide('n1');
    await block(sim, ['n1'], { blockMs: 2000, breakMs: 5000 }, 20);
    expect(jobs.starts).toEqual([]);
  });

  it('E8f: keeps its job through tasks of 1.9 s with breaks of 2 s', async () => {
    for (const seed of SEEDS) {
      const { sim, jobs } = await start(nodes, seed);
      await block(sim, ['n1'], { blockMs: 1900, breakMs: 2000 }, 10);
      expect([seed, jobs.starts]).toEqual([seed, []]);
    }
  });

  it.each([1500, 2000])('M9: notices its stalls with a heartbeat of %d ms', async (ms) => {
    for (const seed of SEEDS) {
      const { sim } = await start(nodes, seed, { detection: { heartbeatIntervalMs: ms } });
      const startedAt = sim.now;
      await block(sim, ['n1'], { blockMs: 2100, breakMs: 6000 }, 1);
      const leader = sim.node('n1').leadership.current?.id as string;
      await block(sim, [leader], { blockMs: 3300, breakMs: 10 }, 1);
      expect(eventsOf(sim, leader, 'change', startedAt)).not.toEqual([]);
      expect(sim.node(leader).leadership.isSelf).toBe(false);
    }
  });
});

it('E8: a leader without a possible successor keeps its term after any stall', async () => {
  const { sim, jobs } = await start(2);
  sim.node('n2').leadership.setCandidacy(false);
  await sim.run(1000);
  await block(sim, ['n1'], { blockMs: 5000, breakMs: 200 }, 3);
  await sim.run(2000);
  expect([jobs.starts, sim.node('n1').leadership.isSelf]).toEqual([[], true]);
});

describe.each([2, 3])('a leader among %d whose browser confirms its pause', (nodes) => {
  /** Blocks the leader for `ms`, and hints when a link would stall, or 2.1 s in at the earliest. */
  async function hang(sim, ms = Infinity) {
    sim.hint('n1', 'present');
    sim.pause('n1');
    await sim.run(2100);
    sim.hint('n1', 'paused');
    if (ms === Infinity) return;
    await sim.run(ms - 2100);
    sim.resume('n1');
  }

  it('M16b: is replaced when its lease ends, however often that is repeated', async () => {
    for (const seed of SEEDS) {
      const { sim, jobs } = await start(nodes, seed);
      const startedAt = sim.now;
      await hang(sim);
      for (let step = 0; step < 100 && jobs.starts.length === 0; step += 1) {
        sim.hint('n1', 'paused');
        await sim.run(20);
      }
      expect(sim.now - startedAt).toBeGreaterThan(2750);
      expect(sim.now - startedAt).toBeLessThan(3450);
    }
  });

  it('M16b: keeps its job if it resumes after 2.5 s, even without its signaling socket', async () => {
    for (const seed of SEEDS) {
      const { sim, jobs } = await start(nodes, seed);
      await hang(sim, 2500);
      await sim.run(5000);

      sim.pause('n1');
      sim.hint('n1', 'away');
      sim.hint('n1', 'paused');
      await sim.run(2500);
      sim.resume('n1');
      await sim.run(5000);
      expect([seed, jobs.starts]).toEqual([seed, []]);
    }
  });

  it('M16b: runs no second job if an outage follows its pause', async () => {
    for (const seed of SEEDS) {
      const { sim, jobs } = await start(nodes, seed);
      await hang(sim);
      await sim.run(400);
      sim.net.partition([['n1'], sim.running.slice(1)]);
      sim.resume('n1');
      await sim.run(5000);
      expect([seed, jobs.starts, jobs.overlaps]).toEqual([seed, ['n2'], []]);
    }
  });
});

it('M16b: the next message clears a hint, so a later outage gets the usual wait', async () => {
  const { sim, jobs } = await start(2);
  sim.hint('n1', 'present');
  sim.hint('n1', 'paused');
  await sim.run(1000);
  sim.net.cut('n1', 'n2');
  await sim.run(10_000);
  expect(jobs.starts).toEqual([]);
});

it.each([{ heartbeatIntervalMs: 2000 }, { minLeaderSuspicionMs: 4000 }])(
  'M16b: a hint counts for nothing with %j',
  async (detection) => {
    const { sim, jobs } = await start(2, 1, { detection });
    sim.hint('n1', 'present');
    sim.net.cut('n1', 'n2');
    await sim.run(2600);
    sim.hint('n1', 'paused');
    await sim.run(7000);
    expect(jobs.starts).toEqual([]);
  },
);

it('M16c: a leader whose link is retransmitting keeps its job for 4.5 s of silence', async () => {
  for (const seed of SEEDS) {
    const { sim } = await start(3, seed);
    const startedAt = sim.now;
    sim.net.partition([['n1'], ['n2', 'n3']]);
    await sim.run(2600);
    sim.hint('n1', 'silent');

    await sim.runUntil(() => sim.node('n2').leadership.isSelf);
    // The silence began up to half a heartbeat before the outage.
    expect(sim.now - startedAt).toBeGreaterThan(4000);
    expect(sim.now - startedAt).toBeLessThan(4900);
  }
});
