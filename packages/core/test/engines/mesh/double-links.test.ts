import { expect, it } from 'vitest';
import { combine, type DoyenNode, highestId, type JoinOptions } from '../../../src/index.ts';
import { MemoryCluster } from '../../node/memory-cluster.ts';
import { Wire } from './wire.ts';

/** Creates two incompatible nodes connected by two links. */
async function twoLinks(ids: readonly [string, string], other: Partial<JoinOptions> = {}) {
  const cluster = new MemoryCluster();
  const wires = [1, 2].map((cost) => new Wire(cluster.platform, { cost, delayMs: 40 }));
  const endsOf = (at: 0 | 1) => combine(...wires.map(({ ends }) => ends[at]));
  const nodes: readonly DoyenNode[] = [
    cluster.add(ids[0], { transport: endsOf(0) }).node,
    cluster.add(ids[1], { transport: endsOf(1), ...other }).node,
  ];
  for (const wire of wires) wire.up();
  await cluster.pass(10_000);
  return nodes;
}

it('M1: with a duplicate id over two links, one node leads and the other fails', async () => {
  const nodes = await twoLinks(['ada', 'ada']);
  expect(nodes.map(({ state }) => state)).toEqual(['joined', 'failed']);
  expect(nodes.filter(({ leadership }) => leadership.isSelf)).toHaveLength(1);
});

it('E12: with mismatched elections over two links, one node leads', async () => {
  const nodes = await twoLinks(['ada', 'bob'], { election: highestId() });
  expect(nodes.filter(({ leadership }) => leadership.isSelf)).toHaveLength(1);
});
