import { setTimerWorker } from '@doyen/core/tabs';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { ProviderCluster, type Tab } from './provider-cluster.ts';
import { timerCount } from './virtual-platform.ts';

describe.each([1, 3])('%d hidden tab(s) with one timer per minute', (nodes) => {
  test('Y3c: stay present for another user, who stays present for them', async () => {
    const cluster = await startHidden(nodes);
    const { provider: outsider } = cluster.enter();
    outsider.awareness.setLocalState({});
    const views = [outsider, ...cluster.running.map(({ provider }) => provider)];
    await cluster.sim.runUntil(() =>
      views.every(({ awareness }) => awareness.getStates().size === nodes + 1),
    );
    const removals: number[] = [];
    for (const { awareness } of views) {
      awareness.on('change', ({ removed }: { removed: number[] }) => removals.push(...removed));
    }
    await cluster.sim.run(10 * MINUTE_MS);
    expect(removals).toEqual([]);
    expect(cluster.wires.urls).toHaveLength(2);
  });

  test('Y1a: keep a connection that carries neither edits nor awareness', async () => {
    const cluster = await startHidden(nodes);
    for (const { id } of cluster.running) {
      cluster.act(id, ({ provider }) => provider.awareness.setLocalState(null));
    }
    await cluster.sim.run(10 * MINUTE_MS);
    expect(cluster.wires.urls).toHaveLength(1);
  });

  test('Y1a: have an edit confirmed promptly', async () => {
    const cluster = await startHidden(nodes);
    const { id, provider } = cluster.running.at(-1) as Tab;
    cluster.act(id, ({ doc }) => doc.getText('text').insert(0, 'edit'));
    expect(provider.unsynced).toBe(1);
    await cluster.sim.runUntil(() => provider.unsynced === 0, { withinMs: 1_000 });
  });

  test('Y1a: reconnect promptly after the server restarts', async () => {
    const cluster = await startHidden(nodes);
    cluster.stopServer();
    await cluster.sim.run(5_000);
    cluster.startServer();
    await cluster.sim.runUntil(() => isSynced(cluster), { withinMs: 3_000 });
  });

  test('Y1a: report a hung connection attempt after 10 s', async () => {
    const cluster = await startHidden(nodes);
    const id = cluster.leader?.id ?? '';
    const [lost] = cluster.wires.of(id);
    lost?.lose();
    await cluster.sim.runUntil(() => cluster.wires.of(id).length === 2);
    for (const wire of cluster.wires.of(id)) wire.deafen();
    await cluster.sim.runUntil(() => cluster.running.every(({ faults }) => faults.length > 0), {
      withinMs: 11_000,
    });
  });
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
    expect(cluster.serverClients).toHaveLength(3);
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
  await cluster.sim.runUntil(() => cluster.running.length === nodes && isSynced(cluster));
  await cluster.sim.run(MINUTE_MS + 1 - cluster.sim.now);
  for (const { id } of cluster.running) {
    cluster.sim.hide(id);
    cluster.sim.throttle(id, MINUTE_MS);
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

function isSynced({ running }: ProviderCluster): boolean {
  return running.every(({ provider }) => provider.synced);
}

const workers = new Set<object>();
const MINUTE_MS = 60_000;
