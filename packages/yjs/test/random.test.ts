import { afterEach, expect, test } from 'vitest';
import type { Awareness } from 'y-protocols/awareness';
import { seeds } from '../../../test-support/fault-schedules/schedule-count.ts';
import { ProviderCluster, type ProviderClusterOptions } from './provider-cluster.ts';
import { Storm } from './storm.ts';

/** In seed 100, the only remaining leader is connected as a guest (Y7c). */
const PINNED_SEEDS = [100];

const labs: ProviderCluster[] = [];
afterEach(() => {
  for (const cluster of labs.splice(0)) cluster.close();
});

/** Runs a minute of random edits and faults, then heals everything. */
async function storm(seed: number, options: Partial<ProviderClusterOptions>) {
  const cluster = new ProviderCluster({ seed, nodes: 2 + (seed % 4), ...options });
  labs.push(cluster);
  const weather = new Storm(cluster, seed);
  await weather.rage(60_000);
  await weather.calm();
  return { cluster, weather };
}

function clientsIn(awareness: Awareness): string {
  return String([...awareness.getStates().keys()].sort());
}

test.each([...new Set([...seeds(2), ...PINNED_SEEDS])])(
  'Y2, Y3, Y4: all replicas converge after random faults (seed %d)',
  async (seed) => {
    const { cluster, weather } = await storm(seed, { fallback: seed % 2 === 0 });
    await cluster.sim.runUntil(
      () => cluster.isConverged && cluster.running.every(({ provider }) => provider.unsynced === 0),
      { withinMs: 120_000 },
    );
    expect(weather.misplaced(), cluster.shown()).toEqual([]);
    expect(weather.falseConfirmations).toEqual([]);
    // A socket opens slightly before the gate counts it.
    await cluster.sim.runUntil(() => {
      const { leaders, guests } = cluster.gate?.counts ?? {};
      return cluster.wires.open === 1 && leaders === 1 && guests === 0;
    });
    // States that nobody was left to remove expire after 30 s.
    await cluster.sim.runUntil(
      () => {
        const present = String(cluster.running.map(({ doc }) => doc.clientID).sort());
        const inTabs = cluster.running.map(({ provider }) => clientsIn(provider.awareness));
        return [String(cluster.serverClients), ...inTabs].every((clients) => clients === present);
      },
      { withinMs: 40_000 },
    );
  },
);

test.each(seeds(1))('Y2: all replicas converge without a server (seed %d)', async (seed) => {
  const { cluster, weather } = await storm(seed, { hasServer: false });
  await cluster.sim.runUntil(() => cluster.isConverged, { withinMs: 120_000 });
  expect(weather.misplaced(), cluster.shown()).toEqual([]);
});
