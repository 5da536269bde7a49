import { expect, onTestFinished, test } from 'vitest';
import { ProviderCluster } from './provider-cluster.ts';

const ISLANDS = [
  ['n1', 'n2'],
  ['n3', 'n4'],
];

test('Y2, Y3: each side of a partition keeps syncing, and both merge without losing edits or cursors', async () => {
  const cluster = new ProviderCluster({ seed: 4, nodes: 4 });
  onTestFinished(() => cluster.close());
  await cluster.sim.runUntil(() => cluster.isSynced);
  const textOf = (id: string) => cluster.tab(id).doc.getText('text').toString();
  const cursorCounts = () =>
    cluster.running.map(({ provider }) => provider.awareness.getStates().size);

  cluster.sim.net.partition(ISLANDS);
  for (let round = 0; round < 12; round += 1) {
    for (const { id } of cluster.running)
      cluster.act(id, ({ doc }) => doc.getText('text').insert(0, `<${id}>`));
    await cluster.sim.run(10_000);
  }
  for (const island of ISLANDS) {
    for (const id of island) expect(new Set(textOf(id).match(/n\d/g))).toEqual(new Set(island));
  }
  expect([cluster.isSynced, cursorCounts()]).toEqual([true, [2, 2, 2, 2]]);

  cluster.sim.net.heal();
  await cluster.sim.runUntil(() => cluster.isConverged && cursorCounts().every((n) => n === 4));
  for (const { id } of cluster.running) expect(textOf('n1').split(`<${id}>`)).toHaveLength(13);
});
