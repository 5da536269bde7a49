import { afterEach, describe, expect, test } from 'vitest';
import { Awareness, removeAwarenessStates } from 'y-protocols/awareness';
import { doyenProvider } from '../src/index.ts';
import {
  type Outsider,
  ProviderCluster,
  type ProviderClusterOptions,
  type Tab,
} from './provider-cluster.ts';
import { runAs } from './virtual-platform.ts';

const labs: ProviderCluster[] = [];
afterEach(() => {
  for (const cluster of labs.splice(0)) cluster.close();
});

/** Starts a cluster of named tabs and one plain y-websocket client. */
async function start(
  options: Partial<ProviderClusterOptions> = {},
): Promise<ProviderCluster & { outsider: Outsider }> {
  const cluster = new ProviderCluster({ seed: 2, nodes: 3, ...options });
  labs.push(cluster);
  await cluster.sim.runUntil(
    () => cluster.running.length === 3 && cluster.running.every(({ provider }) => provider.synced),
  );
  for (const { id } of cluster.running) name(cluster, id);
  const outsider = cluster.enter();
  outsider.provider.awareness.setLocalState({ name: 'outsider' });
  await cluster.sim.runUntil(() =>
    everybodySees(cluster, outsider, ['n1', 'n2', 'n3', 'outsider']),
  );
  return Object.assign(cluster, { outsider });
}

function name(cluster: ProviderCluster, id: string): void {
  cluster.act(id, ({ provider }) => provider.awareness.setLocalStateField('name', id));
}

function names(awareness: Awareness): string[] {
  return [...awareness.getStates().values()].map((state) => String(state['name'])).sort();
}

function everybodySees(
  cluster: ProviderCluster,
  outsider: Outsider,
  expected: readonly string[],
): boolean {
  const all = [...cluster.running, outsider].map(({ provider }) => provider.awareness);
  return [...all, cluster.serverDoc.awareness].every(
    (one) => String(names(one)) === String(expected),
  );
}

function leaderOf(cluster: ProviderCluster): Tab {
  if (!cluster.leader) throw new Error('nobody leads');
  return cluster.leader;
}

/** Records awareness removals. */
function removals({ provider: { awareness } }: Tab | Outsider): string[] {
  const seen: string[] = [];
  const known = new Map<number, string>();
  awareness.on('change', ({ removed }: { readonly removed: readonly number[] }) => {
    for (const client of removed) seen.push(known.get(client) ?? 'somebody');
  });
  for (const [client, state] of awareness.getStates()) known.set(client, String(state['name']));
  return seen;
}

/** Ways in which the server comes to know a member's client ID from before its present appearance. */
const HISTORIES: Record<string, (cluster: ProviderCluster) => Promise<unknown>> = {
  async 'a hang'(cluster) {
    const { id } = leaderOf(cluster);
    cluster.pause(id);
    await cluster.sim.run(10_000);
    cluster.resume(id);
  },
  async 'a crash'(cluster) {
    const { id } = leaderOf(cluster);
    cluster.crash(id);
    cluster.sim.proof(id);
  },
  'a handover': (cluster) => cluster.sim.node(leaderOf(cluster).id).leadership.resign(),
  async 'a reconnect'(cluster) {
    for (const wire of cluster.wires.of(leaderOf(cluster).id)) wire.server.terminate();
  },
  async 'every tab has disconnected and connected'(cluster) {
    const ids = [leaderOf(cluster), ...cluster.followers].map(({ id }) => id);
    for (const id of ids) cluster.act(id, ({ provider }) => provider.disconnect());
    for (const id of ids) {
      await cluster.sim.run(1_000);
      cluster.act(id, ({ provider }) => provider.connect());
    }
  },
  async 'a handover to a tab that opened during an outage'(cluster) {
    const { id } = leaderOf(cluster);
    cluster.wires.isReachable = (client) => client === 'outsider';
    for (const wire of cluster.wires.of(id)) wire.server.terminate();
    cluster.sim.add('n4');
    await cluster.sim.run(2_000);
    name(cluster, 'n4');
    void cluster.sim.node(id).leadership.transfer('n4');
    await cluster.sim.runUntil(() => cluster.leader?.id === 'n4');
    cluster.startServer();
    await cluster.sim.run(3_000);
  },
  async 'a follower has left the room and returned'(cluster) {
    const [{ id }] = cluster.followers as [Tab];
    cluster.act(id, ({ provider }) => provider.disconnect());
    await cluster.sim.run(500);
    cluster.act(id, ({ provider }) => provider.connect());
  },
};

describe('awareness', () => {
  test('Y3: a tab becomes visible to a peer that missed its first messages', async () => {
    const cluster = await start();
    const [one, other] = cluster.followers as [Tab, Tab];
    cluster.act(one.id, ({ provider }) => provider.disconnect());
    const channel = cluster.sim.node(other.id).channel(`doyen.yjs.v1/${other.provider.room}`);
    const send = channel.send.bind(channel);
    channel.send = (to, data) => (to === one.id ? 'sent' : send(to, data));
    cluster.act(one.id, ({ provider }) => provider.connect());
    await cluster.sim.run(500);
    channel.send = send;
    cluster.act(other.id, ({ doc }) => doc.getText('text').insert(0, 'more'));
    await cluster.sim.runUntil(() => names(one.provider.awareness).includes(other.id), {
      withinMs: 1_000,
    });
  });

  test('Y3: a tab is visible to everyone without setting a state', async () => {
    const cluster = new ProviderCluster({ seed: 3, nodes: 3 });
    labs.push(cluster);
    await cluster.sim.runUntil(() => cluster.running.every(({ provider }) => provider.synced));
    const documents = [...cluster.running.map(({ provider }) => provider), cluster.serverDoc];
    await cluster.sim.runUntil(
      () => documents.every(({ awareness }) => awareness.getStates().size === 3),
      { withinMs: 2_000 },
    );
  });

  test('Y3: a leader crash removes its cursor, and all others are restored promptly', async () => {
    const cluster = await start();
    const victim = leaderOf(cluster).id;
    const rest = ['n1', 'n2', 'n3', 'outsider'].filter((id) => id !== victim);
    const seen = cluster.followers.map(removals);
    cluster.crash(victim);
    cluster.sim.proof(victim);
    await cluster.sim.runUntil(() => cluster.leader !== undefined);
    await cluster.sim.runUntil(() => everybodySees(cluster, cluster.outsider, rest), {
      withinMs: 1_000,
    });
    // Only the crashed leader was ever removed.
    expect(seen).toEqual([[victim], [victim]]);
  });

  test('Y3: a reconnect restores all states without waiting for their renewal', async () => {
    const cluster = await start();
    const seen = cluster.running.map(removals);
    cluster.wires.isReachable = (client) => client === 'outsider';
    for (const wire of cluster.wires.of(leaderOf(cluster).id)) wire.server.terminate();
    await cluster.sim.run(3_000);
    cluster.startServer();
    await cluster.sim.runUntil(() => cluster.running.every(({ provider }) => provider.synced));
    await cluster.sim.runUntil(
      () => everybodySees(cluster, cluster.outsider, ['n1', 'n2', 'n3', 'outsider']),
      {
        withinMs: 4_000,
      },
    );
    expect(seen).toEqual([[], [], []]);
  });

  test('Y3b: an idle outside client stays visible when a proxy drops every connection', async () => {
    const cluster = await start();
    const seen = cluster.running.map(removals);
    cluster.stopServer();
    await cluster.sim.run(1_000);
    cluster.startServer();
    await cluster.sim.run(8_000);
    // It is back, but with an unchanged clock, so until it renews the server looks as if it had left.
    expect(cluster.outsider.provider.synced).toBe(true);
    expect(names(cluster.serverDoc.awareness)).toEqual(['n1', 'n2', 'n3']);
    await cluster.sim.runUntil(() =>
      everybodySees(cluster, cluster.outsider, ['n1', 'n2', 'n3', 'outsider']),
    );
    expect(seen).toEqual([[], [], []]);
  });

  test('Y3b: an outside client that leaves during an outage expires after about 30 s', async () => {
    const cluster = await start();
    cluster.stopServer();
    cluster.outsider.close();
    await cluster.sim.run(1_000);
    cluster.startServer();
    // y-protocols looks for expired states every 3 s.
    await cluster.sim.run(32_000);
    for (const { provider } of cluster.running)
      expect(names(provider.awareness)).toEqual(['n1', 'n2', 'n3']);
  });

  test('Y3: a handover preserves all states', async () => {
    const cluster = await start();
    const first = leaderOf(cluster);
    await cluster.sim.node(first.id).leadership.resign();
    await cluster.sim.runUntil(() => cluster.leader !== undefined && cluster.leader !== first);
    await cluster.sim.runUntil(
      () => everybodySees(cluster, cluster.outsider, ['n1', 'n2', 'n3', 'outsider']),
      {
        withinMs: 1_000,
      },
    );
  });

  test('Y3: a crashed follower’s state is removed when it is evicted', async () => {
    const cluster = await start();
    const [victim] = cluster.followers;
    if (!victim) throw new Error('too few tabs');
    const rest = ['n1', 'n2', 'n3', 'outsider'].filter((id) => id !== victim.id);
    cluster.crash(victim.id);
    cluster.sim.proof(victim.id);
    await cluster.sim.runUntil(() => everybodySees(cluster, cluster.outsider, rest), {
      withinMs: 200,
    });
  });

  test('Y3: no cursor remains on the server when everyone leaves after a handover', async () => {
    const cluster = await start();
    while (cluster.running.length > 0) {
      cluster.sim.leave(leaderOf(cluster).id);
      await cluster.sim.runUntil(
        () => cluster.running.length === 0 || cluster.leader !== undefined,
      );
      await cluster.sim.run(1_000);
    }
    expect(names(cluster.serverDoc.awareness)).toEqual(['outsider']);
  });

  test('Y3: a member that crashes during an outage is removed from the server', async () => {
    const cluster = await start({ hasGate: false });
    const [victim] = cluster.followers;
    const leader = leaderOf(cluster);
    if (!victim) throw new Error('too few tabs');
    // The connection breaks, and the server does not notice.
    for (const wire of cluster.wires.of(leader.id)) wire.lose();
    cluster.crash(victim.id);
    cluster.sim.proof(victim.id);
    await cluster.sim.run(100);
    expect(names(cluster.serverDoc.awareness)).toContain(victim.id);
    const rest = ['n1', 'n2', 'n3', 'outsider'].filter((id) => id !== victim.id);
    await cluster.sim.runUntil(() => everybodySees(cluster, cluster.outsider, rest), {
      withinMs: 20_000,
    });
  });

  test('Y3: closing a half-open connection removes no live states', async () => {
    const cluster = await start({ hasGate: false });
    const former = leaderOf(cluster);
    cluster.pause(former.id);
    await cluster.sim.runUntil(() => cluster.leader !== undefined && cluster.leader !== former);
    const rest = ['n1', 'n2', 'n3', 'outsider'].filter((id) => id !== former.id);
    await cluster.sim.run(5_000);
    for (const wire of cluster.wires.of(former.id)) wire.server.terminate();
    await cluster.sim.run(500);
    for (const one of [...cluster.running, cluster.outsider]) {
      if (one !== former)
        expect(names(one.provider.awareness)).toEqual(expect.arrayContaining(rest));
    }
  });

  test('Y3: everyone sees every cursor once a hung leader has recovered', async () => {
    const cluster = await start({ hasGate: false });
    const { id } = leaderOf(cluster);
    cluster.pause(id);
    await cluster.sim.run(5_000);
    cluster.resume(id);
    await cluster.sim.run(2_000);
    expect(everybodySees(cluster, cluster.outsider, ['n1', 'n2', 'n3', 'outsider'])).toBe(true);
  });

  describe.each([true, false])('with hasGate: %s', (hasGate) => {
    test.each(Object.entries(HISTORIES))(
      'Y3d: cursors go with their connection after %s',
      async (_name, history) => {
        const cluster = await start({ hasGate });
        await history(cluster);
        await cluster.sim.run(2_000);
        const members = cluster.running.map(({ id }) => id);
        expect(everybodySees(cluster, cluster.outsider, [...members, 'outsider'])).toBe(true);
        cluster.wires.isReachable = (client) => client === 'outsider';
        for (const id of members) for (const wire of cluster.wires.of(id)) wire.server.terminate();
        await cluster.sim.run(200);
        expect(names(cluster.outsider.provider.awareness)).toEqual(['outsider']);
      },
    );
  });

  test.each([true, false])(
    'Y3b: no tab loses a cursor around a hang (gate: %s)',
    async (hasGate) => {
      const cluster = await start({ hasGate });
      const seen = cluster.running.map(removals);
      const { id } = leaderOf(cluster);
      cluster.pause(id);
      await cluster.sim.run(5_000);
      cluster.resume(id);
      await cluster.sim.run(5_000);
      expect(seen.flat()).toEqual([]);
    },
  );

  test('Y3e: an outside client that leaves during a hang is removed by the next leader', async () => {
    const cluster = await start();
    const { followers } = cluster;
    cluster.pause(leaderOf(cluster).id);
    cluster.outsider.close();
    await cluster.sim.run(7_000);
    for (const { provider } of followers)
      expect(names(provider.awareness)).not.toContain('outsider');
  });

  test('Y3e, Y5: a listener that throws on that removal is a fault, and the cursors are still sent', async () => {
    const cluster = await start();
    const { followers } = cluster;
    const fail = (): never => {
      throw new Error('Broken');
    };
    for (const { provider } of followers) provider.awareness.on('change', fail);
    cluster.pause(leaderOf(cluster).id);
    cluster.outsider.close();
    await cluster.sim.run(7_000);
    for (const { provider } of followers) provider.awareness.off('change', fail);
    const next = followers.find(({ id }) => cluster.sim.node(id).leadership.isSelf);
    expect(next?.faults).toMatchObject([{ cause: { message: 'Broken' } }]);
    expect(names(cluster.serverDoc.awareness)).toEqual(followers.map(({ id }) => id));
  });

  test('Y3e: a tab that opens during a hang gets outside clients from the next leader', async () => {
    const cluster = await start();
    // A fresh renewal, so that the next one is 15 s away.
    cluster.outsider.provider.awareness.setLocalStateField('name', 'outsider');
    await cluster.sim.run(200);
    cluster.pause(leaderOf(cluster).id);
    cluster.sim.add('late');
    await cluster.sim.run(7_000);
    expect(names(cluster.tab('late').provider.awareness)).toContain('outsider');
  });

  test('Y3d: a state that is removed and restored in flight keeps one ID', async () => {
    const cluster = await start();
    const { id, doc } = leaderOf(cluster);
    // As a former leader does that has not noticed its successor yet.
    removeAwarenessStates(cluster.serverDoc.awareness, [doc.clientID], null);
    name(cluster, id);
    await cluster.sim.run(1_000);
    expect(names(cluster.serverDoc.awareness)).toEqual(['n1', 'n2', 'n3', 'outsider']);
  });

  test('Y3: a state that the server removes with a later clock is restored', async () => {
    const cluster = await start();
    const { awareness } = cluster.serverDoc;
    const clients = cluster.running.map(({ doc }) => doc.clientID);
    for (const client of clients)
      awareness.meta.set(client, { clock: 100, lastUpdated: Date.now() });
    removeAwarenessStates(awareness, clients, null);
    await cluster.sim.run(1_000);
    expect(everybodySees(cluster, cluster.outsider, ['n1', 'n2', 'n3', 'outsider'])).toBe(true);
  });

  test('Y3d: outside clients never see a member twice while a leader hangs', async () => {
    const cluster = await start({ hasGate: false });
    const { awareness } = cluster.outsider.provider;
    const seen = new Set<string>();
    awareness.on('change', () => seen.add(String(names(awareness))));
    cluster.pause(leaderOf(cluster).id);
    await cluster.sim.run(10_000);
    expect(seen.size).toBeGreaterThan(0);
    for (const list of seen) expect(list).not.toMatch(/(n\d),\1/);
  });

  test('Y3d: on the first connection, outside clients see the client IDs of the documents', async () => {
    const cluster = await start();
    const states = cluster.outsider.provider.awareness.getStates();
    for (const { id, doc } of cluster.running)
      expect(states.get(doc.clientID)).toEqual({ name: id });
  });

  test('Y3: closing a room removes its user immediately', async () => {
    const cluster = await start();
    const [one] = cluster.followers;
    if (!one) throw new Error('too few tabs');
    one.provider.destroy();
    const rest = ['n1', 'n2', 'n3', 'outsider'].filter((id) => id !== one.id);
    await cluster.sim.run(200);
    for (const other of [...cluster.running, cluster.outsider]) {
      if (other !== one) expect(names(other.provider.awareness)).toEqual(rest);
    }
  });

  test('Y3: reopening a room with the same awareness shows outside clients immediately', async () => {
    const cluster = await start();
    const [one] = cluster.followers;
    if (!one) throw new Error('too few tabs');
    const { awareness, room } = one.provider;
    const options = {
      node: cluster.sim.node(one.id),
      room,
      url: 'ws://server',
      WebSocket: cluster.wires.socketClass(one.id),
    };
    cluster.act(one.id, ({ provider }) => provider.destroy());
    const given = runAs(one.id, () => new Awareness(one.doc));
    const open = () =>
      runAs(one.id, () => doyenProvider(one.doc, { ...options, awareness: given }));
    const first = open();
    await cluster.sim.run(500);
    expect(names(given)).toContain('outsider');
    first.destroy();
    expect(awareness.getStates().size).toBe(0);
    expect(given.getStates().size).toBe(1);
    const second = open();
    await cluster.sim.run(500);
    expect(names(given)).toContain('outsider');
    second.destroy();
    given.destroy();
  });

  test('Y3: a tab throttled to one timer per minute does not flicker', async () => {
    const cluster = await start();
    const [hidden] = cluster.followers;
    if (!hidden) throw new Error('too few tabs');
    const seen = [...cluster.running, cluster.outsider].map(removals);
    cluster.sim.throttle(hidden.id, 60_000);
    await cluster.sim.run(150_000);
    expect(seen.flat()).toEqual([]);
  });

  test('Y3: every tab sees an outside client arrive and leave', async () => {
    const cluster = await start();
    cluster.outsider.provider.awareness.setLocalStateField('name', 'renamed');
    await cluster.sim.runUntil(
      () => everybodySees(cluster, cluster.outsider, ['n1', 'n2', 'n3', 'renamed']),
      {
        withinMs: 200,
      },
    );
    cluster.outsider.close();
    await cluster.sim.run(200);
    for (const { provider } of cluster.running) {
      expect(names(provider.awareness)).toEqual(['n1', 'n2', 'n3']);
    }
  });
});
