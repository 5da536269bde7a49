import { afterEach, describe, expect, test } from 'vitest';
import type * as Y from 'yjs';
import { type DoyenProvider, doyenProvider, type ProviderOptions } from '../src/index.ts';
import { ProviderCluster, type ProviderClusterOptions, type Tab } from './provider-cluster.ts';
import { runAs } from './virtual-platform.ts';

const undo: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const step of undo.splice(0).reverse()) await step();
});

/** Starts a cluster and waits until it has synced. */
async function start(options: Partial<ProviderClusterOptions> = {}): Promise<ProviderCluster> {
  const cluster = new ProviderCluster({ seed: 21, nodes: 3, ...options });
  undo.push(() => cluster.close());
  await cluster.sim.runUntil(() => cluster.isSynced);
  return cluster;
}

function areSynced(tabs: readonly Tab[]): boolean {
  return tabs.every(({ provider }) => provider.synced);
}

function leaderOf(cluster: ProviderCluster): Tab {
  if (!cluster.leader) throw new Error('nobody leads');
  return cluster.leader;
}

function write(cluster: ProviderCluster, { id }: Tab, text: string): void {
  cluster.act(id, ({ doc }) => doc.getText('text').insert(0, text));
}

function textOf({ doc }: { readonly doc: Y.Doc }): string {
  return doc.getText('text').toString();
}

function clientsOf({ awareness }: Pick<DoyenProvider, 'awareness'>): number[] {
  return [...awareness.getStates().keys()].sort();
}

/** Replaces a tab's provider with a new one. */
function reopen(
  cluster: ProviderCluster,
  { id, doc, provider }: Tab,
  more: Partial<ProviderOptions>,
) {
  provider.destroy();
  const options = {
    node: cluster.sim.node(id),
    room: provider.room,
    ...more,
  };
  const again = runAs(id, () => doyenProvider(doc, options));
  undo.push(() => again.destroy());
  return again;
}

describe('a disconnected tab', () => {
  test('Y9: neither sends nor receives edits, while other tabs keep syncing', async () => {
    const cluster = await start();
    const [one, other] = cluster.followers as [Tab, Tab];
    cluster.act(one.id, ({ provider }) => provider.disconnect());
    write(cluster, one, '<mine>');
    write(cluster, other, '<theirs>');
    await cluster.sim.run(30_000);
    expect(textOf(one)).toBe('<mine>');
    expect([textOf(other), textOf(leaderOf(cluster))]).toEqual(['<theirs>', '<theirs>']);
    const { status, synced, shouldConnect } = one.provider;
    expect([status, synced, shouldConnect]).toEqual(['disconnected', false, false]);
    expect(other.provider.status).toBe('connected');
  });

  test('Y9: catches up on reconnect and delivers its offline edits once', async () => {
    const cluster = await start();
    const [one, other] = cluster.followers as [Tab, Tab];
    cluster.act(one.id, ({ provider }) => provider.disconnect());
    write(cluster, one, '<mine>');
    write(cluster, other, '<theirs>');
    await cluster.sim.run(30_000);
    cluster.act(one.id, ({ provider }) => provider.connect());
    expect(one.provider.synced).toBe(false);
    await cluster.sim.runUntil(() => areSynced(cluster.running));
    expect(cluster.isConverged).toBe(true);
    expect([textOf(one).length, textOf(one)]).toEqual([14, expect.stringContaining('<mine>')]);
  });

  test('Y9: still sends an edit made just before disconnect()', async () => {
    const cluster = await start();
    const [one, other] = cluster.followers as [Tab, Tab];
    cluster.act(one.id, ({ doc, provider }) => {
      doc.getText('text').insert(0, '<last>');
      provider.disconnect();
    });
    await cluster.sim.runUntil(() => textOf(other) === '<last>', { withinMs: 500 });
  });

  test('Y9: sees no cursors, and its own is hidden until it reconnects', async () => {
    const cluster = await start();
    const all = cluster.running.map(({ doc }) => doc.clientID).sort();
    const views = (tabs: readonly Tab[]) => tabs.map(({ provider }) => clientsOf(provider));
    const seeAll = () => views(cluster.running).every((view) => String(view) === String(all));
    await cluster.sim.runUntil(seeAll);
    for (const one of [leaderOf(cluster), ...cluster.followers.slice(0, 1)]) {
      const own = one.doc.clientID;
      cluster.act(one.id, ({ provider }) => provider.disconnect());
      expect(clientsOf(one.provider)).toEqual([own]);
      const others = cluster.running.filter((tab) => tab !== one);
      await cluster.sim.runUntil(() => views(others).every((view) => !view.includes(own)), {
        withinMs: 1_000,
      });
      await cluster.sim.run(20_000);
      expect(clientsOf(one.provider)).toEqual([own]);
      cluster.act(one.id, ({ provider }) => provider.connect());
      await cluster.sim.runUntil(seeAll, { withinMs: 3_000 });
    }
  });

  test('Y9: rejoins even if its bye and its first discovery message are lost', async () => {
    const cluster = await start();
    const all = cluster.running.map(({ doc }) => doc.clientID).sort();
    const seeAll = () =>
      cluster.running.every(({ provider }) => String(clientsOf(provider)) === String(all));
    await cluster.sim.runUntil(seeAll);
    const [one, other] = cluster.followers as [Tab, Tab];
    cluster.sim.net.partition([
      [one.id],
      cluster.running.map(({ id }) => id).filter((id) => id !== one.id),
    ]);
    cluster.act(one.id, ({ provider }) => provider.disconnect());
    write(cluster, other, '<theirs>');
    await cluster.sim.run(300);
    cluster.act(one.id, ({ provider }) => provider.connect());
    await cluster.sim.run(300);
    cluster.sim.net.heal();
    await cluster.sim.runUntil(() => seeAll() && textOf(one) === '<theirs>', {
      withinMs: 20_000,
    });
  });

  test('Y9: emits each status change once, despite repeated calls', async () => {
    const cluster = await start();
    const [{ id, provider }] = cluster.followers as [Tab];
    const events: unknown[] = [];
    provider.on('status', ({ status }) => events.push(status));
    provider.on('sync', (isSynced) => events.push(isSynced));
    for (const act of ['disconnect', 'disconnect', 'connect', 'connect'] as const) {
      cluster.act(id, () => provider[act]());
    }
    await cluster.sim.runUntil(() => provider.synced);
    expect(events).toEqual(['disconnected', false, 'connected', true]);
    provider.destroy();
    provider.connect();
    expect([provider.status, provider.shouldConnect]).toEqual(['disconnected', false]);
  });

  test('Y9: starts disconnected and invisible to peers with connect: false', async () => {
    const cluster = await start();
    const [tab, other] = cluster.followers as [Tab, Tab];
    const again = reopen(cluster, tab, { connect: false });
    write(cluster, other, '<theirs>');
    await cluster.sim.run(20_000);
    expect([again.status, again.shouldConnect, textOf(tab)]).toEqual(['disconnected', false, '']);
    expect(clientsOf(other.provider)).not.toContain(tab.doc.clientID);
    runAs(tab.id, () => again.connect());
    await cluster.sim.runUntil(() => again.synced);
    expect(textOf(tab)).toBe('<theirs>');
  });

  test('Y9a: the last events tell the truth when a listener disconnects', async () => {
    const cluster = await start();
    const provider = reopen(cluster, leaderOf(cluster), {});
    let isSynced = false;
    provider.on('sync', (value) => (isSynced = value));
    provider.on('synced', () => provider.disconnect());
    await cluster.sim.runUntil(() => provider.status === 'disconnected');
    expect(isSynced).toBe(false);
  });
});

describe('a leader that is not in the room', () => {
  test.each([
    ['disconnect', 'mesh'],
    ['disconnect', 'tabs'],
    ['destroy', 'mesh'],
    ['destroy', 'tabs'],
  ] as const)('Y2c: keeps leading after %s(), and the others sync (%s)', async (how, engine) => {
    const cluster = await start({ engine });
    const leader = leaderOf(cluster);
    const [one, other] = cluster.followers as [Tab, Tab];
    cluster.act(leader.id, ({ provider }) => provider[how]());
    // Only a comparison between the followers can find these edits.
    cluster.act(one.id, ({ provider }) => provider.disconnect());
    write(cluster, one, '<on>');
    await cluster.sim.run(100);
    cluster.act(one.id, ({ provider }) => provider.connect());
    await cluster.sim.runUntil(() => textOf(other) === '<on>' && areSynced([one, other]), {
      withinMs: 3_000,
    });
    await cluster.sim.run(30_000);
    expect([cluster.leader?.id, textOf(leader)]).toEqual([leader.id, '']);
    expect([...one.faults, ...other.faults]).toEqual([]);
  });

  test('Y2c: catches up once it connects again', async () => {
    const cluster = await start();
    const leader = leaderOf(cluster);
    cluster.act(leader.id, ({ provider }) => provider.disconnect());
    write(cluster, cluster.followers[0] as Tab, '<on>');
    await cluster.sim.run(30_000);
    cluster.act(leader.id, ({ provider }) => provider.connect());
    await cluster.sim.runUntil(() => cluster.isSynced);
    expect(textOf(leader)).toBe('<on>');
  });

  test('Y8a: can close the room and leave the cluster in the same task', async () => {
    const cluster = await start();
    const leader = leaderOf(cluster);
    const others = cluster.followers;
    cluster.act(leader.id, ({ provider }) => provider.destroy());
    cluster.sim.leave(leader.id);
    await cluster.sim.runUntil(() => cluster.leader !== leader && areSynced(others), {
      withinMs: 3_000,
    });
  });
});
