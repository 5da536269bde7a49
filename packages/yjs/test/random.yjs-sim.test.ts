import { expect, onTestFinished, test } from 'vitest';
import type { Awareness } from 'y-protocols/awareness';
import { seeds } from '../../../test-support/fault-schedules/schedule-count.ts';
import { ProviderCluster, type Tab } from './provider-cluster.ts';
import { Storm } from './storm.ts';

function clientsIn(awareness: Awareness): string {
  return String([...awareness.getStates().keys()].sort());
}

function haveSynced(tabs: readonly Tab[]): boolean {
  const texts = new Set(tabs.map(({ doc }) => doc.getText('text').toString()));
  return texts.size <= 1 && tabs.every(({ provider }) => provider.synced);
}

function seeOnlyEachOther(tabs: readonly Tab[]): boolean {
  const present = String(tabs.map(({ doc }) => doc.clientID).sort());
  return tabs.every(({ provider }) => clientsIn(provider.awareness) === present);
}

test.each(seeds(3))('Y2, Y3: all replicas converge after random faults (seed %d)', async (seed) => {
  const cluster = new ProviderCluster({ seed, nodes: 2 + (seed % 4) });
  onTestFinished(() => cluster.close());
  const weather = new Storm(cluster, seed);
  await weather.rage(60_000);
  await weather.calm();
  await cluster.sim.runUntil(() => cluster.isConverged && cluster.isSynced, { withinMs: 120_000 });
  expect(weather.misplaced(), cluster.shown()).toEqual([]);
  await cluster.sim.runUntil(() => weather.otherRooms.every(haveSynced), { withinMs: 120_000 });
  // An awareness state that no surviving member has removed takes 30 s to expire.
  await cluster.sim.runUntil(
    () => [cluster.running, ...weather.otherRooms].every(seeOnlyEachOther),
    { withinMs: 40_000 },
  );
});
