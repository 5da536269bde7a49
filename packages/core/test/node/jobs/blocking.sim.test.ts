// A job with a long synchronous step, which looks like a hang to the other members.
import { describe, expect, it } from 'vitest';
import {
  eventsOf,
  leaderOf,
  nextLeader,
  others,
  settle,
  termOf,
} from '../../../../../test-support/simulated-cluster.ts';
import { quorum } from '../../../src/engines/mesh/quorum.ts';
import { service } from '../../../src/features/service/index.ts';
import { type SimulateOptions, type Simulation, simulate } from '../../../src/testing/index.ts';
import { MODES, type Mode } from './schedule.ts';

const MINUTE = 60_000;
const voters = ['n1', 'n2', 'n3'];
const detection = { minLeaderSuspicionMs: 15_000 };
const REMEDIES = {
  tabs: ['hangTimeoutMs', { hangTimeoutMs: 15_000 }],
  devices: ['detection.minLeaderSuspicionMs', { detection }],
  quorum: ['stickyMs', { detection, election: () => quorum({ voters, stickyMs: 15_000 }) }],
} as const;

async function start(mode: Mode, options: Partial<SimulateOptions> = {}) {
  const faults: string[] = [];
  const sim = simulate({
    seed: 1,
    engine: mode === 'tabs' ? 'tabs' : 'mesh',
    ...(mode === 'quorum' && { election: () => quorum({ voters }) }),
    started(node) {
      void node.leadership.lead(({ sleep }) => sleep(Infinity));
      node.addEventListener('fault', ({ code, message }) => {
        faults.push(`${node.id} ${code}: ${message}`);
      });
    },
    ...options,
  });
  await sim.run(10_000);
  expect(leaderOf(sim)).toBe('n1');
  return { sim, faults };
}

/** Runs the job on every member, and returns the ids of those that have started a round. */
function runJob(
  sim: Simulation,
  { blockMs = 10_000, everyMs = 60 * MINUTE, ids = sim.ids } = {},
): string[] {
  const rounds: string[] = [];
  for (const id of ids) {
    void sim.node(id).leadership.lead(async ({ sleep }) => {
      while (true) {
        rounds.push(id);
        sim.pause(id);
        await sim.sleep(blockMs);
        sim.resume(id);
        await sleep(everyMs);
      }
    });
  }
  return rounds;
}

async function block(sim: Simulation, id: string, ms: number): Promise<void> {
  sim.pause(id);
  await sim.run(ms);
  sim.resume(id);
  await sim.run(3000);
}

/** Hangs the leader until it has been replaced, and returns how many seconds that took. */
async function failoverSeconds(sim: Simulation): Promise<number> {
  const leader = leaderOf(sim) as string;
  const hungAt = sim.now;
  sim.pause(leader);
  await nextLeader(sim, others(sim, leader), MINUTE);
  const seconds = Math.round((sim.now - hungAt) / 1000);
  sim.resume(leader);
  await sim.run(1000);
  return seconds;
}

describe.each(MODES)('a blocked leader (%s)', (mode) => {
  const [option, remedy] = REMEDIES[mode];

  it('J7: reports how long it was blocked, and follows its successor', async () => {
    const { sim, faults } = await start(mode);
    await block(sim, 'n1', 10_000);
    expect(faults).toEqual([
      expect.stringMatching(`^n1 leader-stalled: .* about 10(\\.\\d)? s.* worker.*${option}`),
    ]);
    expect(await nextLeader(sim)).not.toBe('n1');
  });

  it('J7: keeps its job with the option that the fault names', async () => {
    const { sim, faults } = await start(mode, remedy);
    const rounds = runJob(sim);
    await sim.run(2 * MINUTE);
    expect([rounds, faults]).toEqual([['n1'], []]);
  });

  it.each([true, false])(
    'J5: gets past sleep(0) only if it still leads (%s)',
    async (isAllowed) => {
      const { sim } = await start(mode, isAllowed ? remedy : {});
      const { sleep } = await termOf(sim, 'n1');
      sim.pause('n1');
      await sim.run(10_000);
      sim.resume('n1');
      expect((await settle(sim, sleep(0))) === 'done').toBe(isAllowed);
    },
  );

  it('J7: reports nothing after a freeze, or as a follower', async () => {
    const { sim, faults } = await start(mode);
    await block(sim, 'n3', 10_000);
    sim.freeze('n1');
    await block(sim, 'n1', 10_000);
    expect(faults).toEqual([]);
  });

  it('J7: reports a stall of a hidden page only among tabs', async () => {
    const { sim, faults } = await start(mode);
    sim.hide('n1');
    await block(sim, 'n1', 10_000);
    expect(faults).toHaveLength(mode === 'tabs' ? 1 : 0);
  });

  it('J7: does not blame a stall that it survived for a later handover', async () => {
    const { sim, faults } = await start(mode, remedy);
    await block(sim, 'n1', 10_000);
    void sim.node('n1').leadership.transfer('n2');
    await sim.run(3000);
    expect([leaderOf(sim), faults]).toEqual(['n2', []]);
  });
});

it('J7: a stall is reported for a service too, but not if it interrupted nothing', async () => {
  const sim = simulate({ seed: 1, engine: 'tabs', nodes: 2 });
  await sim.run(1000);
  await block(sim, 'n1', 10_000);
  for (const id of sim.ids) service(sim.node(id), 'mail', () => ({}));
  await block(sim, 'n2', 10_000);
  const codes = sim.ids.map((id) => eventsOf(sim, id, 'fault').map(({ code }) => code));
  expect(codes).toEqual([[], ['leader-stalled']]);
});

it('J7, Q13: a voter that hands over because it keeps stalling reports it', async () => {
  const { sim, faults } = await start('quorum');
  await block(sim, 'n1', 2500);
  expect(faults).toEqual([]);
  await block(sim, 'n1', 2500);
  expect(faults).toEqual([expect.stringMatching('^n1 leader-stalled')]);
});

describe('among tabs', () => {
  it.each([2, 3, 10])('B7d: an hourly job that blocks settles in %i tabs', async (nodes) => {
    for (const blockMs of [4000, 6000, 10_000]) {
      const { sim, faults } = await start('tabs', { nodes });
      const rounds = runJob(sim, { blockMs });
      await sim.run(3 * MINUTE);
      expect(rounds.length).toBeLessThanOrEqual(3);
      expect(faults).toHaveLength(rounds.length - 1);
    }
  });

  it('B7d: tabs that open while the leader is blocked honor its longer timeout', async () => {
    const { sim } = await start('tabs', { nodes: 1 });
    const rounds = [runJob(sim)];
    for (let index = 2; index <= 8; index++) {
      await sim.run(5000);
      rounds.push(runJob(sim, { ids: [sim.add(`n${index}`).id] }));
    }
    await sim.run(MINUTE);
    expect(rounds.flat().length).toBeLessThanOrEqual(3);
  });

  it('B7d: a job that blocks twice a minute stays in one tab', async () => {
    const { sim } = await start('tabs');
    const rounds = runJob(sim, { everyMs: 20_000 });
    await sim.run(10 * MINUTE);
    expect(new Set(rounds.slice(2)).size).toBe(1);
  });

  it('B7d: the timeout doubles up to 30 s, and is restored after two quiet minutes', async () => {
    const { sim } = await start('tabs');
    for (const seconds of [3, 6, 12, 24, 30, 30])
      expect(await failoverSeconds(sim)).toBeOneOf([seconds, seconds + 1]);
    await sim.run(2 * MINUTE);
    expect(await failoverSeconds(sim)).toBeOneOf([3, 4]);
  });

  it('B7d: the longer timeout ends with its term', async () => {
    const { sim } = await start('tabs', { nodes: 2 });
    await failoverSeconds(sim);
    for (const id of ['n2', 'n1']) {
      void sim.node(id).leadership.resign();
      await sim.run(1000);
    }
    expect(leaderOf(sim)).toBe('n2');
    expect(await failoverSeconds(sim)).toBeOneOf([3, 4]);
  });
});
