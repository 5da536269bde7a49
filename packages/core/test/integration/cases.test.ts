import { join, MemoryNetwork, memory } from '@doyen/core';
import { describe, expect, it } from 'vitest';
import { eventsOf, settled } from '../../../../test-support/simulated-cluster.ts';

// Failures known from other projects, which the tests for individual rules do not cover.

describe('one process', () => {
  it('M18: one of two live nodes with the same id fails with duplicate-id, without affecting others', async () => {
    const start = starter();
    const nodes = [await start('ada'), await start('bob')];
    await Promise.all(nodes.map((node) => node.leadership.waitForLeader()));
    const seen: string[] = [];
    nodes[0]?.addEventListener('memberleave', ({ member }) => seen.push(member.id));
    const double = await start('bob');
    await expect.poll(() => [nodes[1]?.state, double.state].sort()).toEqual(['failed', 'joined']);
    const loser = double.state === 'failed' ? double : nodes[1];
    const lead = loser?.leadership.lead(() => undefined);
    await expect(lead).rejects.toMatchObject({ code: 'duplicate-id' });
    expect(seen).toEqual([]);
    await Promise.all([...nodes, double].map((node) => node.leave()));
  });

  it('M7: joining, aborting and rejoining in the same tick results in one node', async () => {
    const start = starter();
    const witness = await start('witness');
    const mounted = new AbortController();
    const first = start('tab', mounted.signal);
    mounted.abort();
    const second = await start('tab');
    await first.then(
      (node) => node.leave(),
      (error: unknown) => expect(error).toBe(mounted.signal.reason),
    );
    await expect.poll(() => witness.members.map(({ id }) => id)).toEqual(['tab', 'witness']);
    expect(second.state).toBe('joined');
    await Promise.all([second.leave(), witness.leave()]);
  });

  it('M7: rejoining after leaving creates a new instance with the same id', async () => {
    const start = starter();
    const witness = await start('witness');
    const first = await start('tab');
    await first.leave();
    const second = await start('tab');
    await expect
      .poll(() => witness.members.find(({ id }) => id === 'tab')?.instance)
      .toBe(second.instance);
    expect(second.instance).not.toBe(first.instance);
    expect(first.state).toBe('left');
    await Promise.all([second.leave(), witness.leave()]);
  });
});

describe('ten nodes', () => {
  it('M5: a node with flapping inbound links is removed at most once, and no other node is removed', async () => {
    const sim = await settled({ nodes: 10 });
    const at = sim.now;
    const others = sim.ids.filter((id) => id !== 'n10');
    for (let round = 0; round < 5; round += 1) {
      for (const id of others) sim.net.cut(id, 'n10', { oneWay: true });
      await sim.run(20_000);
      for (const id of others) sim.net.join(id, 'n10');
      await sim.run(20_000);
    }
    for (const id of others) {
      const left = eventsOf(sim, id, 'memberleave', at).map(({ member }) => member);
      expect(left.filter((member) => member !== 'n10')).toEqual([]);
      expect(left.length).toBeLessThanOrEqual(1);
    }
  });
});

/** Returns a function that joins nodes to one cluster on an isolated network. */
function starter() {
  const network = new MemoryNetwork();
  return (id: string, signal?: AbortSignal) => {
    const transport = memory({ network });
    return join({ cluster: 'cases', id, transport, ...(signal && { signal }) });
  };
}
