// Non-Byzantine faults with worst-case timing: dead links, slow clocks, stalls and restarts.
import { describe, expect, it } from 'vitest';
import { cluster } from '../../../../../../../test-support/simulated-cluster.ts';
import type { Simulation } from '../../../../../src/testing/simulator/simulate.ts';
import { instancesOf, linkedTrio, MachineNetwork } from '../machine-network.ts';

describe('members under adversity', () => {
  it('M18: a rejected duplicate does not lock out a live instance that has no direct link', () => {
    const network = linkedTrio();
    network.add('x', 'x-1', 9000);
    network.link('x-1', 'b-1', 'c-1');
    network.run(6000);
    network.add('x', 'x-2', 9500);
    network.link('x-2', 'a-1', 'b-1', 'c-1', 'x-1');
    network.run(600_000);
    expect(network.at('x-2').state).toBe('failed');
    for (const instance of ['a-1', 'b-1', 'c-1']) {
      expect(instancesOf(network.at(instance))).toContain('x-1');
    }
  });

  it('M18: a duplicate does not replace the live instance with a 1.1 s round trip', () => {
    const network = linkedTrio();
    network.add('x', 'x-1', 9000);
    network.link('x-1', 'a-1', 'b-1', 'c-1');
    network.run(8000);
    network.latencyMs = 550;
    network.run(8000);
    network.add('x', 'x-2', 9500);
    network.link('x-2', 'a-1', 'b-1', 'c-1', 'x-1');
    network.run(600_000);
    for (const instance of ['a-1', 'b-1', 'c-1']) {
      expect(instancesOf(network.at(instance))).toContain('x-1');
    }
  });

  it('M4, M10: links that fail a minute apart do not isolate a reachable node', async () => {
    const sim = cluster({ nodes: 4 });
    await sim.run(8000);
    const links = [
      ['n1', 'n3'],
      ['n1', 'n4'],
      ['n3', 'n4'],
    ] as const;
    for (const [a, b] of links) {
      sim.net.cut(a, b);
      await sim.run(60_000);
    }
    await sim.run(600_000);
    expect(sim.node('n1').state).toBe('joined');
    sim.crash('n1');
    const isLedByNext = () => sim.running.every((id) => leaderOf(sim, id) === 'n2');
    await sim.runUntil(isLedByNext, { withinMs: 8000 });
  });

  it('M4: a cluster of 14 detects and routes around a dead link within seconds', async () => {
    const sim = cluster({ seed: 5, nodes: 14 });
    await sim.run(40_000);
    sim.net.cut('n2', 'n3');
    const linkToN3 = () => sim.node('n2').members.find(({ id }) => id === 'n3')?.link;
    await sim.runUntil(() => linkToN3() === 'relayed', { withinMs: 6000 });
  });
});

describe('elections under adversity', () => {
  it('E11: a minimum epoch far above the current one does not split the cluster permanently', () => {
    const network = new MachineNetwork();
    network.add('a', 'a-1', 1000);
    network.add('c', 'c-1', 3000);
    network.link('a-1', 'c-1');
    network.run(6000);
    network
      .add('b', 'b-1', 2000)
      .input(network.now, ({ election }) => election.setMinEpoch(2_000_000));
    network.link('a-1', 'b-1');
    network.run(1000);
    network.link('b-1', 'c-1');
    network.run(5000);
    network.at('a-1').input(network.now, (it) => it.leave());
    network.run(600_000);
    expect(network.at('c-1').leader?.instance).toBe('c-1');
    expect(network.at('b-1').leader?.instance).toBe('c-1');
  });
});

describe('applications under adversity', () => {
  it('Q10: every pending transfer settles, even if the leader leaves', async () => {
    const sim = cluster({ nodes: 4 });
    await sim.run(6000);
    sim.crash('n2');
    const transfers = ['n2', 'n3', 'n4'].map((to) => sim.node('n1').leadership.transfer(to));
    let settled = 0;
    for (const transfer of transfers) {
      const count = () => {
        settled += 1;
      };
      transfer.then(count, count);
    }
    await sim.run(60_000);
    sim.leave('n1');
    await sim.run(5000);
    expect(settled).toBe(3);
  });

  it("Q10: a late failure in an old term's work does not end a later term", async () => {
    const sim = cluster();
    await sim.run(6000);
    const { leadership } = sim.node('n1');
    let runs = 0;
    const work = async () => {
      runs += 1;
      if (runs > 1) return;
      await sim.sleep(30_000);
      throw new Error('late');
    };
    // Within `drainMs`, the work does not count as stuck (L18).
    void leadership.lead(work, { drainMs: 60_000 });
    void sim.node('n2').leadership.lead(() => undefined);
    await sim.run(100);
    sim.freeze('n1');
    await sim.run(3000);
    sim.thaw('n1');
    await sim.run(14_000);
    const back = sim.node('n2').leadership.transfer('n1');
    await sim.runUntil(() => leadership.isSelf);
    await sim.run(1000);
    await back;
    const { epoch } = leadership;
    await sim.run(20_000);
    expect([leadership.isSelf, leadership.epoch]).toEqual([true, epoch]);
    expect(runs).toBe(2);
    expect(sim.node('n1').inspect().faults).toMatchObject([{ code: 'work-failed' }]);
  });

  it('X1: a stamped message buffered for an unopened channel is dropped when the epoch advances', async () => {
    const sim = cluster();
    await sim.run(6000);
    const isSent = new Promise<void>((resolve) => {
      void sim.node('n1').leadership.lead((term) => {
        term.channel('work').broadcast(Uint8Array.of(7));
        resolve();
      });
    });
    await sim.run(500);
    await isSent;
    sim.leave('n1');
    await sim.run(5000);
    const got: Uint8Array[] = [];
    sim
      .node('n2')
      .channel('work')
      .addEventListener('message', ({ data }) => got.push(data));
    await sim.run(10);
    expect(got).toEqual([]);
  });
});

function leaderOf(sim: Simulation, id: string): string | undefined {
  return sim.node(id).leadership.current?.id;
}
