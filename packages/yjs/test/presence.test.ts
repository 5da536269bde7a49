import { afterEach, describe, expect, test } from 'vitest';
import { Awareness } from 'y-protocols/awareness';
import { doyenProvider } from '../src/index.ts';
import { ProviderCluster, type Tab } from './provider-cluster.ts';
import { runAs } from './virtual-platform.ts';

const labs: ProviderCluster[] = [];
afterEach(() => {
  for (const cluster of labs.splice(0)) cluster.close();
});

const ALL = ['n1', 'n2', 'n3'];

/** Starts a cluster of named tabs. */
async function start(): Promise<ProviderCluster> {
  const cluster = new ProviderCluster({ seed: 2, nodes: 3 });
  labs.push(cluster);
  await cluster.sim.runUntil(() => cluster.isSynced);
  for (const { id } of cluster.running) name(cluster, id);
  await cluster.sim.runUntil(() => everybodySees(cluster, ALL));
  return cluster;
}

function name(cluster: ProviderCluster, id: string): void {
  cluster.act(id, ({ provider }) => provider.awareness.setLocalStateField('name', id));
}

function names(awareness: Awareness): string[] {
  return [...awareness.getStates().values()].map((state) => String(state['name'])).sort();
}

function everybodySees({ running }: ProviderCluster, expected: readonly string[]): boolean {
  return running.every(({ provider }) => String(names(provider.awareness)) === String(expected));
}

function leaderOf(cluster: ProviderCluster): Tab {
  if (!cluster.leader) throw new Error('nobody leads');
  return cluster.leader;
}

/** Records awareness removals. */
function removals({ provider: { awareness } }: Tab): string[] {
  const seen: string[] = [];
  const known = new Map<number, string>();
  awareness.on('change', ({ removed }: { readonly removed: readonly number[] }) => {
    for (const client of removed) seen.push(known.get(client) ?? 'somebody');
  });
  for (const [client, state] of awareness.getStates()) known.set(client, String(state['name']));
  return seen;
}

describe('awareness', () => {
  test('Y3: a tab becomes visible to a peer that missed its first messages', async () => {
    const cluster = await start();
    const [one, other] = cluster.followers as [Tab, Tab];
    cluster.act(one.id, ({ provider }) => provider.disconnect());
    const restore = cluster.intercept(other.id, ({ to }, send) =>
      to === one.id ? 'sent' : send(),
    );
    cluster.act(one.id, ({ provider }) => provider.connect());
    await cluster.sim.run(500);
    restore();
    cluster.act(other.id, ({ doc }) => doc.getText('text').insert(0, 'more'));
    await cluster.sim.runUntil(() => names(one.provider.awareness).includes(other.id), {
      withinMs: 1_000,
    });
  });

  test('Y3: a tab is visible to everyone without setting a state', async () => {
    const cluster = new ProviderCluster({ seed: 3, nodes: 3 });
    labs.push(cluster);
    await cluster.sim.runUntil(() => cluster.running.every(({ provider }) => provider.synced));
    const documents = cluster.running.map(({ provider }) => provider);
    await cluster.sim.runUntil(
      () => documents.every(({ awareness }) => awareness.getStates().size === 3),
      { withinMs: 2_000 },
    );
  });

  test('Y3: a leader crash removes its cursor, and no other', async () => {
    const cluster = await start();
    const victim = leaderOf(cluster).id;
    const rest = ALL.filter((id) => id !== victim);
    const seen = cluster.followers.map(removals);
    cluster.sim.crash(victim);
    cluster.sim.proof(victim);
    await cluster.sim.runUntil(() => cluster.leader !== undefined);
    await cluster.sim.runUntil(() => everybodySees(cluster, rest), {
      withinMs: 1_000,
    });
    // Only the crashed leader was ever removed.
    expect(seen).toEqual([[victim], [victim]]);
  });

  test('Y3: a handover preserves all states', async () => {
    const cluster = await start();
    const first = leaderOf(cluster);
    await cluster.sim.node(first.id).leadership.resign();
    await cluster.sim.runUntil(() => cluster.leader !== undefined && cluster.leader !== first);
    await cluster.sim.runUntil(() => everybodySees(cluster, ALL), {
      withinMs: 1_000,
    });
  });

  test('Y3: a crashed follower’s state is removed when it is evicted', async () => {
    const cluster = await start();
    const [victim] = cluster.followers;
    if (!victim) throw new Error('too few tabs');
    const rest = ALL.filter((id) => id !== victim.id);
    cluster.sim.crash(victim.id);
    cluster.sim.proof(victim.id);
    await cluster.sim.runUntil(() => everybodySees(cluster, rest), {
      withinMs: 200,
    });
  });

  test('Y3: everyone sees every cursor once a hung leader has recovered', async () => {
    const cluster = await start();
    const { id } = leaderOf(cluster);
    cluster.sim.pause(id);
    // Long enough for its state to expire.
    await cluster.sim.run(40_000);
    cluster.sim.resume(id);
    await cluster.sim.run(2_000);
    expect(everybodySees(cluster, ALL)).toBe(true);
  });

  test('Y3: no tab loses a cursor around a hang', async () => {
    const cluster = await start();
    const seen = cluster.running.map(removals);
    const { id } = leaderOf(cluster);
    cluster.sim.pause(id);
    await cluster.sim.run(5_000);
    cluster.sim.resume(id);
    await cluster.sim.run(5_000);
    expect(seen.flat()).toEqual([]);
  });

  test('Y3: closing a room removes its user immediately', async () => {
    const cluster = await start();
    const [one] = cluster.followers;
    if (!one) throw new Error('too few tabs');
    one.provider.destroy();
    const rest = ALL.filter((id) => id !== one.id);
    await cluster.sim.run(200);
    for (const other of cluster.running) {
      if (other !== one) expect(names(other.provider.awareness)).toEqual(rest);
    }
  });

  test('Y3: reopening a room with the same awareness shows the others immediately', async () => {
    const cluster = await start();
    const [one] = cluster.followers;
    if (!one) throw new Error('too few tabs');
    const { awareness, room } = one.provider;
    const options = {
      node: cluster.sim.node(one.id),
      room,
    };
    cluster.act(one.id, ({ provider }) => provider.destroy());
    const given = runAs(one.id, () => new Awareness(one.doc));
    const open = () =>
      runAs(one.id, () => doyenProvider(one.doc, { ...options, awareness: given }));
    const first = open();
    await cluster.sim.run(500);
    expect(names(given)).toContain(leaderOf(cluster).id);
    first.destroy();
    expect(awareness.getStates().size).toBe(0);
    expect(given.getStates().size).toBe(1);
    const second = open();
    await cluster.sim.run(500);
    expect(names(given)).toContain(leaderOf(cluster).id);
    second.destroy();
    given.destroy();
  });

  test('Y3: a tab throttled to one timer per minute does not flicker', async () => {
    const cluster = await start();
    const [hidden] = cluster.followers;
    if (!hidden) throw new Error('too few tabs');
    const seen = cluster.running.map(removals);
    cluster.sim.throttle(hidden.id, 60_000);
    await cluster.sim.run(150_000);
    expect(seen.flat()).toEqual([]);
  });
});
