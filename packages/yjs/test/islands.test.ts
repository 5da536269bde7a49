import { afterEach, expect, test } from 'vitest';
import { ProviderCluster, type ProviderClusterOptions } from './provider-cluster.ts';

// A network partition in which both sides can still reach the server.

const labs: ProviderCluster[] = [];
afterEach(() => {
  for (const cluster of labs.splice(0)) cluster.close();
});

async function start(options: Partial<ProviderClusterOptions> = {}): Promise<ProviderCluster> {
  const cluster = new ProviderCluster({ seed: 4, nodes: 4, ...options });
  labs.push(cluster);
  await cluster.sim.runUntil(
    () =>
      cluster.running.length === cluster.sim.ids.length &&
      cluster.running.every(({ provider }) => provider.synced),
  );
  return cluster;
}

/** Partitions the leader and one follower from the other two, and returns a tab from each side. */
async function divide(cluster: ProviderCluster) {
  const old = cluster.leader;
  const [near, ...others] = cluster.followers;
  if (!old || !near) throw new Error('too few tabs');
  cluster.sim.net.partition([[old.id, near.id], others.map(({ id }) => id)]);
  const isLed = (): boolean => others.some(({ id }) => cluster.sim.node(id).leadership.isSelf);
  await cluster.sim.runUntil(isLed);
  return { old, near, others };
}

function write(cluster: ProviderCluster, id: string): void {
  cluster.act(id, ({ doc }) => doc.getText('text').insert(0, `<${id}>`));
}

test('Y7: a fenced leader learns the newer epoch and backs off', async () => {
  const cluster = await start();
  const { old, others } = await divide(cluster);
  await cluster.sim.runUntil(() => old.faults.length > 0, { withinMs: 1_000 });
  const highestEpoch = Math.max(...others.map(({ id }) => cluster.sim.node(id).leadership.epoch));
  expect(old.faults[0]).toMatchObject({ code: 'fenced', highestEpoch, closeCode: 4409 });
  expect(old.provider.status).toBe('disconnected');
  const before = cluster.wires.urls.length;
  await cluster.sim.run(4_900);
  expect(cluster.wires.urls.length).toBe(before);
});

test('Y7: with fallback, one side connects as a guest and both converge', async () => {
  const cluster = await start({ fallback: true });
  const { old } = await divide(cluster);
  await cluster.sim.runUntil(() => cluster.gate?.counts.guests === 1, { withinMs: 6_000 });
  expect(cluster.gate?.counts).toMatchObject({ leaders: 1, guests: 1 });
  await cluster.sim.runUntil(() => old.provider.status === 'connected', { withinMs: 100 });
  for (const { id } of cluster.running) write(cluster, id);
  await cluster.sim.runUntil(
    () => cluster.isConverged && cluster.running.every(({ provider }) => provider.unsynced === 0),
    { withinMs: 2_000 },
  );
  const text = cluster.serverDoc.getText('text').toString();
  for (const { id } of cluster.running) expect(text.split(`<${id}>`)).toHaveLength(2);
  await cluster.sim.run(60_000);
  expect(cluster.gate?.counts).toMatchObject({ leaders: 1, guests: 1 });
  cluster.sim.net.heal();
  await cluster.sim.runUntil(() => cluster.gate?.counts.guests === 0 && cluster.wires.open === 1);
  expect(cluster.gate?.counts).toMatchObject({ leaders: 1, guests: 0 });
});

test('Y7c: a guest becomes the leader without reconnecting once the other side has gone', async () => {
  const cluster = await start({ fallback: true });
  const { old, others } = await divide(cluster);
  await cluster.sim.runUntil(() => cluster.gate?.counts.guests === 1 && old.provider.synced);
  const [socket] = cluster.wires.of(old.id);
  for (const { id } of others) cluster.crash(id);
  await cluster.sim.run(5_000);
  expect(cluster.gate?.counts).toMatchObject({ leaders: 0, guests: 1, remembered: 1 });
  await cluster.sim.run(25_000);
  expect(cluster.gate?.counts).toMatchObject({ leaders: 1, guests: 0, remembered: 0 });
  expect(cluster.wires.of(old.id)[0]).toBe(socket);
});

test('Y7: without fallback, the sides alternate slowly and lose no edits', async () => {
  const cluster = await start();
  await divide(cluster);
  const before = cluster.wires.urls.length;
  for (let round = 0; round < 12; round += 1) {
    for (const { id } of cluster.running) write(cluster, id);
    await cluster.sim.run(10_000);
    expect(cluster.gate?.counts.leaders).toBeLessThanOrEqual(1);
  }
  expect(cluster.wires.urls.length - before).toBeLessThan(25);
  cluster.sim.net.heal();
  await cluster.sim.runUntil(
    () => cluster.isConverged && cluster.running.every(({ provider }) => provider.unsynced === 0),
  );
  const text = cluster.serverDoc.getText('text').toString();
  for (const { id } of cluster.running) expect(text.split(`<${id}>`)).toHaveLength(13);
});

test('Y6: a reloaded lone tab is admitted immediately, although its epochs restart', async () => {
  const cluster = await start({ nodes: 1 });
  cluster.act('n1', ({ doc }) => doc.getText('text').insert(0, 'kept'));
  await cluster.sim.runUntil(() => cluster.tab('n1').provider.unsynced === 0);
  const first = cluster.tab('n1');
  cluster.sim.leave('n1');
  await cluster.sim.run(2_000);
  cluster.sim.restart('n1');
  await cluster.sim.runUntil(
    () => cluster.tab('n1') !== first && cluster.tab('n1').provider.synced,
    {
      withinMs: 1_000,
    },
  );
  expect(cluster.tab('n1').doc.getText('text').toString()).toBe('kept');
  expect(cluster.tab('n1').faults).toEqual([]);
});

test('Y6: a crashed lone tab is readmitted once the gate forgets its epoch', async () => {
  const cluster = await start({ nodes: 1 });
  const first = cluster.tab('n1');
  cluster.crash('n1');
  await cluster.sim.run(1_000);
  cluster.sim.restart('n1');
  await cluster.sim.runUntil(() => cluster.tab('n1') !== first);
  const { provider, faults } = cluster.tab('n1');
  const events: string[] = [];
  provider.on('status', ({ status }) => events.push(status));
  await cluster.sim.runUntil(() => provider.synced, { withinMs: 12_000 });
  expect(faults.map(({ code }) => code)).toEqual(['fenced']);
  // The rejected socket opened briefly, but must not be reported as connected.
  expect(events).toEqual(['disconnected', 'connecting', 'connected']);
});
