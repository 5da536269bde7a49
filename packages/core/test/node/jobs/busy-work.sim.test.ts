// CPU-bound work stalls its own node. That alone must not restart the work in a loop.
import { describe, expect, it } from 'vitest';
import { seeds } from '../../../../../test-support/fault-schedules/schedule-count.ts';
import { highestId, oldestNode } from '../../../src/engines/mesh/machine/election/strategy.ts';
import { quorum } from '../../../src/engines/mesh/quorum.ts';
import {
  type SimulateOptions,
  type Simulation,
  simulate,
} from '../../../src/testing/simulator/simulate.ts';

/**
 * Makes each leader block for `ms`, starting after `afterMs`. Returns the nodes that did, in order,
 * and how their terms ended.
 */
function employ(sim: Simulation, ms: number, afterMs = 0) {
  const [runs, ends]: [string[], string[]] = [[], []];
  for (const id of sim.ids) {
    const work = async ({ signal }: { readonly signal: AbortSignal }) => {
      runs.push(id);
      signal.addEventListener('abort', () => ends.push(`${id} ${signal.reason.code}`));
      if (afterMs > 0) await sim.sleep(afterMs);
      sim.pause(id);
      await sim.sleep(ms);
      if (ms > 2000) expect(sim.node(id).leadership.isSelf).toBe(false);
      sim.resume(id);
    };
    void sim.node(id).leadership.lead(work);
  }
  return { runs, ends };
}

const ALONE: [string, SimulateOptions['election']][] = [
  ['oldestNode()', () => oldestNode()],
  ['highestId()', () => highestId()],
  ['quorum()', () => quorum({ voters: ['n1'] })],
];

describe.each(ALONE)('a lone node under %s', (_, election) => {
  it.each([2500, 30_000])('E15: work that computes for %d ms runs once', async (ms) => {
    const sim = simulate({ seed: 1, nodes: 1, ...(election && { election }) });
    const { runs, ends } = employ(sim, ms);
    await sim.run(90_000);
    expect([runs, ends]).toEqual([['n1'], []]);
    expect(sim.node('n1').leadership.isSelf).toBe(true);
    expect(sim.node('n1').leadership.epoch).toBe(1);
  });
});

it('E15: work runs once when no other member is eligible', async () => {
  const sim = simulate({ seed: 1, nodes: 2 });
  sim.node('n2').leadership.setCandidacy(false);
  await sim.runUntil(() => sim.node('n2').leadership.current?.id === 'n1');
  const { runs, ends } = employ(sim, 2500);
  await sim.run(60_000);
  expect([runs, ends]).toEqual([['n1'], []]);
});

it.each([
  ['n1', () => oldestNode()],
  ['n3', () => highestId()],
])(
  'E8, E13: after leader %s stalls, another node takes over and keeps leading',
  async (first, election) => {
    const sim = simulate({ seed: 1, nodes: 3, election });
    await sim.runUntil(() => sim.node(first).leadership.isSelf);
    await sim.run(3000);
    sim.pause(first);
    await sim.run(3300);
    expect(sim.node(first).leadership.isSelf).toBe(false);
    sim.resume(first);
    await sim.runUntil(() => sim.node('n2').leadership.isSelf, { withinMs: 1000 });
    await sim.run(60_000);
    for (const id of sim.ids) expect(sim.node(id).leadership.current?.id).toBe('n2');
    expect(sim.node('n2').leadership.epoch).toBe(2);
  },
);

it('E8, E13: a node that just stalled does not rerun CPU-bound work', async () => {
  const sim = simulate({ seed: 1, nodes: 3 });
  const { runs } = employ(sim, 2500);
  await sim.run(30_000);
  for (const [at, id] of runs.entries()) expect(id).not.toBe(runs[at + 1]);
});

describe('in quorum mode', () => {
  const election = () => quorum({ voters: ['n1', 'n2', 'n3'] });

  it.each([1500, 1900, 2500])('E8, Q6: work that computes for %d ms runs once', async (ms) => {
    for (const seed of seeds(6)) {
      const sim = simulate({ seed, nodes: 3, election });
      const { runs, ends } = employ(sim, ms, (seed % 200) * 37);
      await sim.run(60_000);
      expect([runs.length, ends], `seed ${seed}`).toEqual([1, []]);
      expect(sim.node(runs[0] as string).leadership.isSelf).toBe(true);
    }
  });

  it('Q4: a leader that is partitioned during a pause still steps down', async () => {
    const sim = simulate({ seed: 1, nodes: 3, election });
    const { runs, ends } = employ(sim, 2500, 5000);
    await sim.runUntil(() => runs.length > 0);
    const [leader] = runs as [string];
    await sim.run(6000);
    sim.net.partition([[leader], sim.ids.filter((id) => id !== leader)]);
    await sim.runUntil(() => ends.length > 0, { withinMs: 6000 });
    expect(ends).toEqual([`${leader} quorum-lost`]);
  });

  it('E8, Q6: a superseded term is never resumed', async () => {
    const sim = simulate({ seed: 1, nodes: 3, election });
    const { runs, ends } = employ(sim, 10_000);
    await sim.runUntil(() => ends.length > 0);
    expect(runs[1]).not.toBe(runs[0]);
    expect(ends).toEqual([`${runs[0]} higher-epoch`]);
  });
});

it.each([
  ['oldestNode()', () => oldestNode()],
  ['highestId()', () => highestId()],
  ['quorum()', () => quorum({ voters: ['n1', 'n2', 'n3'] })],
])(
  'E8: under %s a leader that keeps stalling leads again only after 10 steady seconds',
  async (_, election) => {
    const sim = simulate({ seed: 1, nodes: 3, election });
    await sim.run(8000);
    const { current, epoch } = sim.node('n1').leadership;
    const first = current?.id ?? '';
    for (let turn = 0; turn < 5; turn++) {
      sim.pause(first);
      await sim.run(turn === 0 ? 6000 : 3000);
      sim.resume(first);
      await sim.run(2000);
    }
    expect(sim.node(first).leadership.epoch).toBe(epoch + 1);
    for (const id of sim.ids) if (id !== first) sim.node(id).leadership.setCandidacy(false);
    await sim.run(7000);
    expect(sim.node(first).leadership.isSelf).toBe(false);
    await sim.runUntil(() => sim.node(first).leadership.isSelf, { withinMs: 3000 });
  },
);
