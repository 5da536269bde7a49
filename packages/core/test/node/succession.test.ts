import { describe, expect, it } from 'vitest';
import { fixedSeeds } from '../../../../test-support/fault-schedules/schedule-count.ts';
import { isLed, leaderOf } from '../../../../test-support/simulated-cluster.ts';
import { highestId } from '../../src/engines/mesh/machine/election/strategy.ts';
import { quorum } from '../../src/engines/mesh/quorum.ts';
import type { LeaderChangeEvent, Term } from '../../src/index.ts';
import { type SimulateOptions, type Simulation, simulate } from '../../src/testing/index.ts';
import { MODES, type Mode } from './jobs/schedule.ts';

const SEEDS = fixedSeeds(12);

/** Four members with a job. `seen` collects the events that name a leader from now on. */
async function start(mode: Mode, options: Partial<SimulateOptions> = {}) {
  const sim = simulate({
    seed: 1,
    nodes: 4,
    engine: mode === 'tabs' ? 'tabs' : 'mesh',
    ...(mode === 'quorum' && { election: () => quorum({ voters: ['n1', 'n2', 'n3'] }) }),
    ...options,
  });
  await sim.runUntil(() => isLed(sim), { withinMs: 20_000 });
  await sim.run(3000);

  const leader = leaderOf(sim) as string;
  const job = { isBroken: false, stop: new AbortController(), startedAt: 0 };
  const seen = new Map<string, (Pick<LeaderChangeEvent, 'predecessor'> & { at: number })[]>();
  for (const id of sim.ids) {
    const { leadership } = sim.node(id);
    seen.set(id, []);
    leadership.addEventListener('change', ({ leader, predecessor }) => {
      if (leader) seen.get(id)?.push({ predecessor, at: sim.now });
      else expect(predecessor).toBeNull();
    });

    // Like the guide's job, this one fails slowly, so its last failure is due for a handover.
    const work = async ({ sleep }: Term) => {
      job.startedAt = sim.now;
      do await sleep(12_000);
      while (!job.isBroken || id !== leader);
      throw new Error('HTTP 503');
    };
    leadership.lead(work, id === leader ? { signal: job.stop.signal } : {}).catch(() => undefined);
  }
  await sim.run(1000);

  const followers = sim.ids.filter((id) => id !== leader);
  const predecessors = (ids = followers) =>
    ids.map((id) => seen.get(id)?.map(({ predecessor }) => predecessor));
  return { sim, leader, followers, job, seen, predecessors };
}

type Story = Awaited<ReturnType<typeof start>>;

/** A crashed page's sockets close, which its signaling server reports. */
function crash(sim: Simulation, id: string, mode: Mode): void {
  sim.crash(id);
  if (mode !== 'tabs') sim.hint(id, 'away');
}

const CAUSES: Record<string, (story: Story, mode: Mode) => unknown> = {
  leave: ({ sim, leader }) => sim.leave(leader),
  gone: ({ sim, leader }, mode) => crash(sim, leader, mode),
  silent: ({ sim, leader }) => sim.pause(leader),
  vacated: ({ sim, leader }) => sim.node(leader).leadership.resign(),
  'work-missing': ({ job }) => job.stop.abort(),
  'work-failed': ({ job }) => {
    job.isBroken = true;
  },
  'outdated-version': ({ sim, followers: [id] }) =>
    sim.node(id as string).leadership.lead(() => undefined, { version: 1 }),
};

describe.each(MODES)('predecessor (%s)', (mode) => {
  it.each(Object.keys(CAUSES))('J10: every follower learns the reason %s', async (reason) => {
    for (const seed of SEEDS) {
      // If latencies vary, a tab's lock can overtake the news that it has resigned (J10a).
      const isRace = mode === 'tabs' && reason === 'vacated';
      const story = await start(mode, { seed, ...(isRace && { latencyMs: [5, 5] }) });
      const { sim, leader, followers, seen, predecessors } = story;
      void CAUSES[reason]?.(story, mode);
      await sim.runUntil(() => followers.every((id) => seen.get(id)?.length), { withinMs: 60_000 });
      await sim.run(1000);

      // A third device can hear of the successor first, and takes the resignation for a leave (J10a).
      const ids =
        mode === 'devices' && reason === 'vacated' ? [leaderOf(sim) as string] : followers;
      expect(predecessors(ids), `seed ${seed}`).toEqual(ids.map(() => [{ id: leader, reason }]));
    }
  });

  it('J10: a leader that hung says so itself when it resumes', async () => {
    const { sim, leader, predecessors } = await start(mode);
    sim.pause(leader);
    await sim.run(10_000);
    sim.resume(leader);
    await sim.run(5000);
    expect(predecessors([leader])).toEqual([[{ id: leader, reason: 'silent' }]]);
  });

  it('J10: a newcomer knows of no predecessor', async () => {
    const { sim } = await start(mode);
    const events: unknown[] = [];
    sim.add('n5').leadership.addEventListener('change', (event) => events.push(event.predecessor));
    await sim.run(5000);
    expect(events).toEqual([null]);
  });
});

it.each(['tabs', 'devices'] as const)('J10: names a transfer among %s', async (mode) => {
  for (const seed of SEEDS) {
    const { sim, leader, followers, predecessors } = await start(mode, { seed });
    void sim.node(leader).leadership.transfer(followers[1] as string);
    await sim.run(2000);
    const expected = sim.ids.map(() => [{ id: leader, reason: 'transferred' }]);
    expect(predecessors([...sim.ids]), `seed ${seed}`).toEqual(expected);
  }
});

it('J10: a member that leads twice in a row succeeds itself', async () => {
  const { sim, leader, predecessors } = await start('tabs', { nodes: 1 });
  void sim.node(leader).leadership.resign();
  await sim.run(15_000);
  expect(predecessors([leader])).toEqual([[{ id: leader, reason: 'vacated' }]]);
});

it('J10: the losers of a merge name their own leader, and the winners nobody', async () => {
  const { sim, seen, predecessors } = await start('devices');
  sim.net.partition([['n1', 'n2', 'n3'], ['n4']]);
  await sim.run(60_000);
  for (const events of seen.values()) events.length = 0;
  sim.net.heal();
  await sim.run(30_000);
  expect(predecessors(['n2', 'n4'])).toEqual([[null], [{ id: 'n4', reason: 'merged' }]]);
});

it('J10: names a preemption', async () => {
  const { sim, leader, predecessors } = await start('devices', { election: () => highestId() });
  void sim.add('n9').leadership.lead(() => undefined);
  await sim.run(10_000);
  expect(predecessors(['n1'])).toEqual([[{ id: leader, reason: 'preempted' }]]);
});

it("J10a: after a tab's crash, the event comes with the new term", async () => {
  const { sim, leader, job, seen } = await start('tabs');
  sim.crash(leader);
  await sim.run(1000);
  expect(seen.get(leaderOf(sim) as string)?.[0]?.at).toBe(job.startedAt);
});
