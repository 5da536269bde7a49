import { join, MemoryNetwork, memory } from '@doyen/core';
import { afterEach, describe, expect, test, vi } from 'vitest';
import * as Y from 'yjs';
import { type DoyenProvider, doyenProvider, type ProviderOptions } from '../src/index.ts';
import { LeaderConnection } from '../src/upstream/leader-connection.ts';
import { ProviderCluster, type ProviderClusterOptions, type Tab } from './provider-cluster.ts';
import { runAs } from './virtual-platform.ts';

const undo: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const step of undo.splice(0).reverse()) await step();
});

/** Starts a cluster and waits until its leader has connected. */
async function start(options: Partial<ProviderClusterOptions> = {}): Promise<ProviderCluster> {
  const cluster = new ProviderCluster({ seed: 21, nodes: 3, ...options });
  undo.push(() => cluster.close());
  await cluster.sim.runUntil(
    () => areSynced(cluster.running) && cluster.running.length === cluster.sim.ids.length,
  );
  return cluster;
}

function areSynced(tabs: readonly Tab[]): boolean {
  return tabs.every(({ provider }) => provider.synced && provider.unsynced === 0);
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
    url: 'ws://server',
    WebSocket: cluster.wires.socketClass(id),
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
    expect(cluster.serverDoc.getText('text').toString()).toBe('<theirs>');
    const { status, synced, unsynced, shouldConnect, wsconnected, wsconnecting } = one.provider;
    expect({ status, synced, unsynced }).toEqual({
      status: 'disconnected',
      synced: false,
      unsynced: 1,
    });
    expect([shouldConnect, wsconnected, wsconnecting]).toEqual([false, false, false]);
    expect(other.provider.wsconnected).toBe(true);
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
    const views = (tabs: readonly Tab[]) => [
      cluster.serverClients,
      ...tabs.map(({ provider }) => clientsOf(provider)),
    ];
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

  test.each([true, false])(
    'Y9: rejoins even if its bye and its first discovery message are lost (server: %s)',
    async (hasServer) => {
      const cluster = await start({ hasServer });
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
    },
  );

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
    expect(events).toEqual(['disconnected', false, 'connecting', 'connected', true]);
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

  test('Y9: also disconnects from peers when there is no server', async () => {
    const cluster = new ProviderCluster({ seed: 22, nodes: 3, hasServer: false });
    undo.push(() => cluster.close());
    await cluster.sim.runUntil(() => cluster.running.length === 3 && areSynced(cluster.running));
    const [one, other] = cluster.running as [Tab, Tab];
    cluster.act(one.id, ({ provider }) => provider.disconnect());
    write(cluster, other, '<theirs>');
    await cluster.sim.run(20_000);
    expect([one.provider.status, textOf(one)]).toEqual(['disconnected', '']);
    cluster.act(one.id, ({ provider }) => provider.connect());
    expect(one.provider.synced).toBe(false);
    await cluster.sim.runUntil(() => one.provider.synced);
    expect(textOf(one)).toBe('<theirs>');
  });
});

describe('a leader that leaves the room', () => {
  test.each([
    ['it is disconnected', 'disconnect', 'mesh'],
    ['it is disconnected', 'disconnect', 'tabs'],
    ['it closes the room', 'destroy', 'mesh'],
    ['it closes the room', 'destroy', 'tabs'],
  ] as const)(
    'Y10: hands leadership over to a participant: %s (%s, %s)',
    async (_, how, engine) => {
      const cluster = await start({ engine });
      const leader = leaderOf(cluster);
      const others = cluster.followers;
      cluster.act(leader.id, ({ provider }) => provider[how]());
      write(cluster, others[0] as Tab, '<on>');
      await cluster.sim.runUntil(() => cluster.leader !== leader && areSynced(others), {
        withinMs: 3_000,
      });
      expect(cluster.serverDoc.getText('text').toString()).toBe('<on>');
      expect([textOf(leader), cluster.wires.open]).toEqual(['', 1]);
      await cluster.sim.run(30_000);
      expect(others.flatMap(({ faults }) => faults)).toEqual([]);
    },
  );

  test('Y10: can close the room and leave the cluster in the same task', async () => {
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

describe('a disconnected leader', () => {
  test('Y10: hands over again if it regains leadership', async () => {
    const cluster = await start();
    const away = leaderOf(cluster);
    cluster.act(away.id, ({ provider }) => provider.disconnect());
    await cluster.sim.runUntil(() => cluster.leader !== undefined && cluster.leader !== away);
    await cluster.sim.run(20_000);
    cluster.crash(leaderOf(cluster).id);
    const [last] = cluster.running.filter((tab) => tab !== away) as [Tab];
    write(cluster, last, '<on>');
    await cluster.sim.runUntil(() => cluster.leader === last && areSynced([last]), {
      withinMs: 15_000,
    });
  });

  test('Y10: stays leader until another member connects', async () => {
    const cluster = await start();
    const leader = leaderOf(cluster);
    for (const { id } of cluster.running) cluster.act(id, ({ provider }) => provider.disconnect());
    await cluster.sim.run(5_000);
    const { epoch } = cluster.sim.node(leader.id).leadership;
    await cluster.sim.run(60_000);
    expect(cluster.sim.node(leader.id).leadership.epoch).toBe(epoch);
    expect(cluster.wires.open).toBe(0);
    const [first] = cluster.running.filter((tab) => tab !== cluster.leader) as [Tab];
    cluster.act(first.id, ({ provider }) => provider.connect());
    await cluster.sim.runUntil(() => cluster.leader === first && areSynced([first]), {
      withinMs: 15_000,
    });
  });

  test('Y10: stays leader and uses fresh params if it reconnects in the same task', async () => {
    const cluster = await start();
    const tab = leaderOf(cluster);
    let asked = 0;
    await cluster.sim.run(1_000);
    const again = reopen(cluster, tab, { params: () => ({ token: String(++asked) }) });
    await cluster.sim.runUntil(() => again.synced);
    const holder = cluster.leader;
    runAs(tab.id, () => {
      again.disconnect();
      again.connect();
    });
    await cluster.sim.run(20_000);
    expect([cluster.leader, again.synced]).toEqual([holder, true]);
    expect(cluster.wires.urls.at(-1)).toContain('token=2');
  });

  test('Y10: does not get leadership back through preferVisible until it reconnects', async () => {
    const cluster = await start({ engine: 'tabs', nodes: 2, preferVisible: { afterMs: 1_000 } });
    const away = leaderOf(cluster);
    const [hidden] = cluster.followers as [Tab];
    cluster.sim.hide(hidden.id);
    const { leadership } = cluster.sim.node(hidden.id);
    const terms: string[] = [];
    leadership.addEventListener('change', ({ leader }) => leader && terms.push(leader.id));
    cluster.act(away.id, ({ provider }) => provider.disconnect());
    await cluster.sim.run(120_000);
    expect(hidden.faults).toEqual([]);
    expect(terms).toEqual([hidden.id]);
    cluster.act(away.id, ({ provider }) => provider.connect());
    await cluster.sim.run(5_000);
    expect(terms).toEqual([hidden.id, away.id]);
  });

  test('Y10: stays leader if there is no other candidate, and followers report a fault', async () => {
    const cluster = await start({ nodes: ['n1', { id: 'n2', candidate: false }] });
    cluster.act('n1', ({ provider }) => provider.disconnect());
    await cluster.sim.run(60_000);
    expect(cluster.leader?.id).toBe('n1');
    expect(cluster.tab('n2').faults.map(({ code }) => code)).toEqual(['leader-absent']);
  });

  test('Y10: followers sync again once an absent leader reconnects', async () => {
    const cluster = await start({ nodes: ['n1', { id: 'n2', candidate: false }] });
    cluster.act('n1', ({ provider }) => provider.disconnect());
    await cluster.sim.runUntil(() => cluster.tab('n2').faults.length > 0);
    cluster.act('n1', ({ provider }) => provider.connect());
    await cluster.sim.runUntil(() => areSynced(cluster.running));
    expect(cluster.tab('n2').provider.status).toBe('connected');
  });
});

describe('connection events', () => {
  test('Y11: only the leader emits connection-close, with the server’s close event', async () => {
    const cluster = await start();
    const closings: unknown[] = [];
    for (const { id, provider } of cluster.running) {
      provider.on('connection-close', (event, from) => {
        closings.push([id, event?.code ?? null, from === provider]);
      });
    }
    const { id, provider } = leaderOf(cluster);
    for (const wire of [...cluster.wires.all]) wire.server.close(1012, 'restart');
    await cluster.sim.runUntil(() => closings.length > 0);
    await cluster.sim.runUntil(() => areSynced(cluster.running));
    cluster.act(id, () => provider.disconnect());
    await cluster.sim.run(1_000);
    expect(closings).toEqual([
      [id, 1012, true],
      [id, null, true],
    ]);
  });

  test('Y11: a listener can disconnect without removing other members’ cursors', async () => {
    const cluster = await start();
    const { id, provider } = leaderOf(cluster);
    provider.on('connection-close', () => provider.disconnect());
    for (const wire of [...cluster.wires.all]) wire.server.close(4401, 'token expired');
    await cluster.sim.runUntil(() => cluster.leader !== undefined && cluster.leader.id !== id);
    const others = cluster.running.filter((tab) => tab.id !== id);
    await cluster.sim.runUntil(() => areSynced(others));
    expect(provider.status).toBe('disconnected');
    const present = others.map(({ doc }) => doc.clientID).sort();
    expect(others.map((tab) => clientsOf(tab.provider))).toEqual([present, present]);
  });

  test('Y11: connection-error carries the socket’s event', async () => {
    class Failing {
      onerror: ((event: object) => void) | null = null;
      constructor() {
        setTimeout(() => this.onerror?.({ type: 'error' }));
      }
      close(): void {
        // Never opened.
      }
    }
    const transport = memory({ network: new MemoryNetwork() });
    const node = await join({ cluster: 'errors', transport });
    undo.push(() => node.leave());
    const options = { node, room: 'r', url: 'ws://server', WebSocket: Failing };
    const provider = doyenProvider(new Y.Doc(), options);
    const events = await new Promise((resolve) => {
      provider.on('connection-error', (event, from) => resolve([event.type, from === provider]));
    });
    expect(events).toEqual(['error', true]);
  });
});

test('J1: an unexpected error in the server connection is reported, and it connects again', async () => {
  const run = vi.spyOn(LeaderConnection.prototype, 'run').mockRejectedValueOnce(new Error('bug'));
  undo.push(() => run.mockRestore());
  const cluster = await start();
  const faults = cluster.running.flatMap(({ id }) => cluster.sim.node(id).inspect().faults);
  expect(faults).toMatchObject([{ code: 'work-failed', message: expect.stringContaining('bug') }]);
  for (const { provider } of cluster.running) expect(provider.status).toBe('connected');
});
