import { setTimerWorker } from '@doyen/core/tabs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ProviderCluster } from './provider-cluster.ts';
import { timerCount } from './virtual-platform.ts';

test('Y3c: tabs that are all hidden, with one timer per minute, stay present for each other', async () => {
  const cluster = await startHidden(3);
  const removals = removalsIn(cluster);
  await cluster.sim.run(10 * MINUTE_MS);
  expect(removals).toEqual([]);
});

test('Y2a: hidden tabs get an edit promptly', async () => {
  const cluster = await startHidden(3);
  cluster.act('n3', ({ doc }) => doc.getText('text').insert(0, 'edit'));
  await cluster.sim.runUntil(() => cluster.isConverged, { withinMs: 1_000 });
});

test('Y8a: destroying the provider of a hidden tab stops its timers and their worker', async () => {
  const cluster = await startHidden(1);
  expect(workers.size).toBe(1);
  cluster.act('n1', ({ provider }) => provider.destroy());
  await cluster.sim.run(1);
  expect([timerCount('n1'), workers.size]).toEqual([0, 0]);
});

test('Y3c: if workers are blocked, a visible tab keeps the hidden ones present', async () => {
  const cluster = await startHidden(3, () => {
    throw new DOMException('blocked by the policy', 'SecurityError');
  });
  cluster.sim.throttle('n3', 0);
  for (let second = 0; second < 150; second++) {
    await cluster.sim.run(1_000);
    expect(cluster.tab('n3').provider.awareness.getStates().size).toBe(3);
  }
  expect(cluster.running.flatMap(({ faults }) => faults)).toEqual([]);
});

/** Starts synced tabs, and throttles their own timers just after the browser last ran them. */
async function startHidden(nodes: number, createWorker = startWorker): Promise<ProviderCluster> {
  vi.stubGlobal('document', Object.assign(new EventTarget(), { visibilityState: 'hidden' }));
  setTimerWorker(() => createWorker(cluster));
  const cluster = new ProviderCluster({ seed: 1, engine: 'tabs', nodes });
  onTestFinished(() => {
    cluster.close();
    workers.clear();
  });
  await cluster.sim.runUntil(() => cluster.isSynced);
  await cluster.sim.run(MINUTE_MS + 1 - cluster.sim.now);
  for (const { id } of cluster.running) {
    cluster.sim.hide(id);
    cluster.sim.throttle(id, MINUTE_MS, { hasTimerWorker: true });
  }
  return cluster;
}

/** A timer worker in virtual time. Its timers belong to no node, so they are never throttled. */
function startWorker({ sim }: ProviderCluster): Worker {
  const worker = {
    onmessage: null as ((event: { readonly data: number }) => void) | null,
    postMessage([id, ms]: [number, number]): void {
      void sim.sleep(ms).then(() => workers.has(worker) && worker.onmessage?.({ data: id }));
    },
    terminate: () => workers.delete(worker),
  };
  workers.add(worker);
  return worker as unknown as Worker;
}

/** Records the awareness states that any tab removes from now on. */
function removalsIn({ running }: ProviderCluster): number[] {
  const removals: number[] = [];
  for (const { provider } of running) {
    expect(provider.awareness.getStates().size).toBe(running.length);
    provider.awareness.on('change', ({ removed }: { removed: number[] }) =>
      removals.push(...removed),
    );
  }
  return removals;
}

const workers = new Set<object>();
const MINUTE_MS = 60_000;
