import { describe, expect, test } from 'vitest';
import { memoryFence } from '../../src/fence/index.ts';
import { quorum, type Term } from '../../src/index.ts';
import { type Simulation, simulate } from '../../src/testing/index.ts';

/** Has each node use the fence while it leads. Records admissions and why terms ended. */
function employ(sim: Simulation, fence = memoryFence()) {
  const admitted: { id: string; epoch: number }[] = [];
  const ends: string[] = [];
  for (const id of sim.ids) {
    const work = async (term: Term) => {
      term.signal.addEventListener('abort', () => ends.push(`${id} ${term.signal.reason.code}`));
      while (!term.signal.aborted) {
        await fence.admit(term.token, () => admitted.push({ id, epoch: term.epoch }));
        await sim.sleep(200, { signal: term.signal, node: id });
      }
    };
    sim
      .node(id)
      .leadership.lead(work, { fences: [fence] })
      .catch(() => undefined);
  }
  return { fence, admitted, ends };
}

describe('a leader and its fence', () => {
  test('X2: the fence is opened before work starts', async () => {
    const sim = simulate({ seed: 1, nodes: 1 });
    const order: string[] = [];
    const fence = {
      open: async ({ epoch }: { epoch: number }) => void order.push(`open ${epoch}`),
    };
    const work = (term: Term) => void order.push(`work ${term.epoch}`);
    sim
      .node('n1')
      .leadership.lead(work, { fences: [fence] })
      .catch(() => undefined);
    await sim.run(5000);
    expect(order).toEqual(['open 1', 'work 1']);
  });

  test('X2: a fenced leader steps down, and work resumes at a higher epoch', async () => {
    const sim = simulate({ seed: 1, nodes: 2 });
    const { fence, admitted, ends } = employ(sim);
    await sim.run(5000);
    await fence.open({ cluster: 'sim', epoch: 50, holder: 'elsewhere' });
    await sim.run(3000);
    expect(ends).toEqual([`${admitted[0]?.id} fenced`]);
    expect(sim.node('n1').leadership.current).toBe(null);
    await sim.run(30_000);
    expect(admitted.at(-1)?.epoch).toBeGreaterThan(50);
  });

  test('X2: lead() survives being fenced', async () => {
    const sim = simulate({ seed: 1, nodes: 1 });
    const fence = memoryFence();
    await fence.open({ cluster: 'sim', epoch: 9, holder: 'elsewhere' });
    const epochs: number[] = [];
    const lead = sim.node('n1').leadership.lead((term) => void epochs.push(term.epoch), {
      fences: [fence],
    });
    await sim.run(60_000);
    expect(epochs).toEqual([10]);
    await sim.node('n1').leave();
    await lead;
  });

  test('X2: a fence of another cluster is reported, and the work does not run', async () => {
    const sim = simulate({ seed: 1, nodes: 1 });
    const fence = memoryFence();
    await fence.open({ cluster: 'another', epoch: 1, holder: 'x' });
    const seen: unknown[] = [];
    sim.node('n1').addEventListener('fault', ({ cause }) => seen.push(cause));
    void sim.node('n1').leadership.lead(() => void seen.push('ran'), { fences: [fence] });
    await sim.run(10_000);
    expect(seen[0]).toMatchObject({ code: 'fenced', verdict: 'foreign' });
    expect(seen).not.toContain('ran');
  });

  test('X2: an unresponsive fence blocks neither later terms nor leave()', async () => {
    const sim = simulate({ seed: 1, nodes: 2 });
    const opened: number[] = [];
    const worked: number[] = [];
    const fence = {
      open: async ({ epoch }: { epoch: number }) => {
        opened.push(epoch);
        if (opened.length === 1) await new Promise(() => undefined);
      },
    };
    const { leadership } = sim.node('n1');
    let isOver = false;
    const work = (term: Term) => void worked.push(term.epoch);
    void leadership.lead(work, { fences: [fence] }).then(() => {
      isOver = true;
    });
    void sim.node('n2').leadership.lead(() => undefined);
    await sim.run(5000);
    expect([opened, worked]).toEqual([[1], []]);
    void leadership.transfer('n2');
    await sim.runUntil(() => sim.node('n2').leadership.isSelf, { withinMs: 1000 });
    sim.leave('n2');
    await sim.run(5000);
    expect(worked).toEqual([leadership.epoch]);
    opened.length = 0;
    const second = leadership.lead(work, { fences: [fence] });
    sim.leave('n1');
    await second;
    expect(isOver).toBe(true);
  }, 5000);

  test('X4: a fence shared across a partition does not flap between the sides', async () => {
    const sim = simulate({ seed: 3, nodes: 4 });
    const { admitted, ends } = employ(sim);
    await sim.run(10_000);
    sim.net.partition([
      ['n1', 'n2'],
      ['n3', 'n4'],
    ]);
    await sim.run(300_000);
    const holders = admitted.map(({ id }) => id).filter((id, at, all) => id !== all[at - 1]);
    // Each takeover doubles the backoff, which bounds the number of holders.
    expect(holders.length).toBeGreaterThan(0);
    expect(holders.length).toBeLessThanOrEqual(16);
    expect(ends.filter((end) => end.endsWith('fenced')).length).toBeLessThanOrEqual(16);
    sim.net.heal();
    await sim.runUntil(
      () => sim.running.filter((id) => sim.node(id).leadership.isSelf).length === 1,
    );
  });

  test("X2, Q8: in quorum mode, the next epoch exceeds the fence's high-water mark", async () => {
    const election = () => quorum({ voters: ['n1', 'n2', 'n3'] });
    const sim = simulate({ seed: 1, nodes: 3, election });
    const { fence, admitted, ends } = employ(sim);
    await sim.run(5000);
    await fence.open({ cluster: 'sim', epoch: 50, holder: 'elsewhere' });
    await sim.run(15_000);
    expect(ends[0]).toMatch(/fenced$/);
    expect(admitted.at(-1)?.epoch).toBe(51);
  });
});
