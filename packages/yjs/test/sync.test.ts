import { afterEach, describe, expect, test } from 'vitest';
import { ProviderCluster, type ProviderClusterOptions, type Tab } from './provider-cluster.ts';
import { CLOSING } from './wire.ts';

const labs: ProviderCluster[] = [];
afterEach(() => {
  for (const cluster of labs.splice(0)) cluster.close();
});

/** Starts a cluster and waits until its leader has connected. */
async function start(options: Partial<ProviderClusterOptions> = {}): Promise<ProviderCluster> {
  const cluster = new ProviderCluster({ seed: 1, nodes: 3, ...options });
  labs.push(cluster);
  await cluster.sim.runUntil(() => isReady(cluster));
  return cluster;
}

function isReady({ running, sim }: ProviderCluster): boolean {
  return running.length === sim.running.length && running.every(({ provider }) => provider.synced);
}

function leaderOf(cluster: ProviderCluster): Tab {
  if (!cluster.leader) throw new Error('nobody leads');
  return cluster.leader;
}

function write(cluster: ProviderCluster, { id }: Tab, text: string): void {
  cluster.act(id, ({ doc }) => doc.getText('text').insert(0, text));
}

/** Waits until every tab and the server have each text exactly once, with nothing unsynced. */
async function everywhere(cluster: ProviderCluster, ...texts: readonly string[]): Promise<void> {
  const count = (text: string, piece: string) => text.split(piece).length - 1;
  await cluster.sim.runUntil(() => {
    if (!cluster.isConverged || cluster.running.some(({ provider }) => provider.unsynced > 0))
      return false;
    const text = cluster.running[0]?.doc.getText('text').toString() ?? '';
    return texts.every((piece) => count(text, piece) === 1);
  });
}

describe('the connection', () => {
  test('Y1: ten tabs send all edits through the leader’s single connection', async () => {
    const cluster = await start({ nodes: 10 });
    expect(cluster.wires.open).toBe(1);
    expect(cluster.wires.of(leaderOf(cluster).id)).toHaveLength(1);
    for (const tab of cluster.running) write(cluster, tab, `<${tab.id}>`);
    await everywhere(cluster, ...cluster.running.map(({ id }) => `<${id}>`));
  });

  test('Y1: carries the fencing token and moves with leadership', async () => {
    const cluster = await start();
    const first = leaderOf(cluster);
    await cluster.sim.node(first.id).leadership.resign();
    await cluster.sim.runUntil(
      () => cluster.leader !== undefined && cluster.leader !== first && isReady(cluster),
    );
    const [url, ...more] = cluster.wires.urls.slice(-1);
    const { leadership, instance } = cluster.sim.node(leaderOf(cluster).id);
    expect(more).toEqual([]);
    expect(Object.fromEntries(new URL(url ?? '').searchParams)).toEqual({
      'doyen-cluster': 'sim',
      'doyen-epoch': String(leadership.epoch),
      'doyen-holder': instance,
    });
    expect(cluster.wires.open).toBe(1);
  });

  test('Y1: connections never overlap during a handover', async () => {
    const cluster = await start({ hasGate: false });
    let most = 0;
    const leader = leaderOf(cluster);
    void cluster.sim.node(leader.id).leadership.resign();
    await cluster.sim.runUntil(() => {
      // The server's view depends on which of two packets is faster, which is what the gate is for.
      const live = [...cluster.wires.all].filter(({ near }) => near.readyState < CLOSING);
      most = Math.max(most, live.length);
      return cluster.leader !== undefined && cluster.leader !== leader && isReady(cluster);
    });
    expect(most).toBe(1);
  });
});

describe('edits', () => {
  test('Y2: edits made without a leader propagate once one is elected', async () => {
    const cluster = await start({ nodes: 4 });
    cluster.crash(leaderOf(cluster).id);
    await cluster.sim.run(1_000);
    for (const tab of cluster.running) write(cluster, tab, `<${tab.id}>`);
    await cluster.sim.run(200);
    expect(cluster.leader).toBeUndefined();
    await everywhere(cluster, ...cluster.running.map(({ id }) => `<${id}>`));
  });

  test('Y2: a leader’s last edit survives it, even if it never reached the server', async () => {
    const cluster = await start();
    const leader = leaderOf(cluster);
    for (const wire of cluster.wires.of(leader.id)) wire.hold();
    write(cluster, leader, '<last>');
    await cluster.sim.run(100);
    cluster.crash(leader.id);
    expect(cluster.serverDoc.getText('text').toString()).not.toContain('<last>');
    await everywhere(cluster, '<last>');
  });

  test('Y2: offline edits propagate once the server is back', async () => {
    const cluster = await start();
    cluster.stopServer();
    await cluster.sim.runUntil(() =>
      cluster.running.every(({ provider }) => provider.status !== 'connected'),
    );
    for (const tab of cluster.running) write(cluster, tab, `<${tab.id}>`);
    await cluster.sim.run(20_000);
    expect(cluster.running.map(({ provider }) => provider.unsynced)).toEqual([1, 1, 1]);
    cluster.startServer();
    await everywhere(cluster, ...cluster.running.map(({ id }) => `<${id}>`));
  });

  test('Y2: both sides converge after a partition heals', async () => {
    const cluster = await start({ nodes: 4 });
    cluster.sim.net.partition([
      ['n1', 'n2'],
      ['n3', 'n4'],
    ]);
    await cluster.sim.run(30_000);
    for (const tab of cluster.running) write(cluster, tab, `<${tab.id}>`);
    await cluster.sim.run(10_000);
    cluster.sim.net.heal();
    await everywhere(cluster, ...cluster.running.map(({ id }) => `<${id}>`));
    expect(cluster.wires.open).toBe(1);
  });

  test('Y2: a new member receives the document and contributes its own content', async () => {
    const cluster = await start();
    write(cluster, leaderOf(cluster), '<old>');
    await everywhere(cluster, '<old>');
    cluster.prepare('n4', (doc) => doc.getText('text').insert(0, '<brought>'));
    cluster.sim.add('n4');
    await cluster.sim.runUntil(() => isReady(cluster));
    await everywhere(cluster, '<old>', '<brought>');
  });

  test('Y2: the leader immediately relays a new member’s content', async () => {
    const cluster = await start({ nodes: 4 });
    let isThere = 0;
    for (const { doc } of cluster.followers) {
      doc.getText('text').observe(() => {
        isThere += 1;
      });
    }
    cluster.prepare('n5', (doc) => doc.getText('text').insert(0, '<brought>'));
    cluster.sim.add('n5');
    await cluster.sim.runUntil(() => leaderOf(cluster).doc.getText('text').length > 0);
    // Well before the next digest comparison.
    await cluster.sim.runUntil(() => isThere === 3, { withinMs: 200 });
  });

  test('Y2: two members discover each other even if their first messages are lost', async () => {
    const cluster = await start();
    const [one] = cluster.followers;
    if (!one) throw new Error('too few tabs');
    cluster.sim.add('n4');
    // Drop all messages between the new member and one existing member.
    const ends = [cluster.sim.node(one.id), cluster.sim.node('n4')];
    const undo = ends.map((node, at) => {
      const other = ends[1 - at]?.id;
      const channel = node.channel(`doyen.yjs.v1/${one.provider.room}`);
      const send = channel.send.bind(channel);
      channel.send = (to, data) => (to === other ? 'sent' : send(to, data));
      return () => Object.assign(channel, { send });
    });
    await cluster.sim.runUntil(() => isReady(cluster));
    await cluster.sim.run(3_000);
    for (const step of undo) step();
    await cluster.sim.run(20_000);
    write(cluster, one, '<one>');
    await cluster.sim.run(200);
    expect(cluster.tab('n4').doc.getText('text').toString()).toBe('<one>');
    expect(cluster.tab('n4').provider.awareness.getStates().size).toBe(4);
  });

  test('Y2: updates to a slow member are withheld, and it catches up later', async () => {
    const cluster = await start();
    const [slow] = cluster.followers;
    if (!slow) throw new Error('too few tabs');
    const leader = leaderOf(cluster);
    const channel = cluster.sim.node(leader.id).channel(`doyen.yjs.v1/${leader.provider.room}`);
    const send = channel.send.bind(channel);
    let sentBytes = 0;
    channel.send = (id, data) => {
      if (id !== slow.id) return send(id, data);
      sentBytes += data.length;
      return send(id, data) && 'queued';
    };
    write(cluster, leader, 'first');
    await cluster.sim.run(1);
    const before = sentBytes;
    for (let at = 0; at < 50; at += 1) write(cluster, leader, 'x'.repeat(1_000));
    await cluster.sim.run(500);
    expect(sentBytes - before).toBeLessThan(500);
    channel.send = send;
    await cluster.sim.runUntil(() => slow.doc.getText('text').length > 50_000);
  });

  test('Y2: a lost deletion is detected and repaired', async () => {
    const cluster = await start();
    write(cluster, leaderOf(cluster), 'abc');
    await everywhere(cluster, 'abc');
    const [one, other] = cluster.followers;
    if (!one || !other) throw new Error('too few tabs');
    cluster.sim.net.loss(1);
    cluster.act(one.id, ({ doc }) => doc.getText('text').delete(1, 1));
    await cluster.sim.run(100);
    expect(other.doc.getText('text').toString()).toBe('abc');
    cluster.sim.net.loss(0);
    await everywhere(cluster, 'ac');
  });

  test('Y2: edits that an observer makes in response to a remote change propagate', async () => {
    const cluster = await start();
    const [one, other] = cluster.followers;
    if (!one || !other) throw new Error('too few tabs');
    other.doc.getText('text').observe(({ transaction }) => {
      if (!transaction.local) cluster.act(other.id, ({ doc }) => doc.getMap('map').set('seen', 1));
    });
    write(cluster, one, '<one>');
    await everywhere(cluster, '<one>');
    expect(leaderOf(cluster).doc.getMap('map').get('seen')).toBe(1);
  });

  test('Y2: a paused leader that was replaced reverts nothing when it resumes', async () => {
    const cluster = await start();
    const former = leaderOf(cluster);
    write(cluster, former, '<before>');
    await everywhere(cluster, '<before>');
    cluster.pause(former.id);
    await cluster.sim.runUntil(() => cluster.leader !== undefined && cluster.leader !== former);
    for (const tab of cluster.followers) if (tab !== former) write(cluster, tab, `<${tab.id}>`);
    await cluster.sim.run(5_000);
    cluster.resume(former.id);
    write(cluster, former, '<after>');
    await everywhere(cluster, '<before>', '<after>');
    expect(cluster.wires.open).toBe(1);
  });

  test('Y2: members converge without a server', async () => {
    const cluster = await start({ hasServer: false });
    for (const tab of cluster.running) write(cluster, tab, `<${tab.id}>`);
    await cluster.sim.runUntil(() => cluster.isConverged);
    expect(cluster.running.map(({ provider }) => provider.status)).toEqual(
      Array(3).fill('connected'),
    );
    expect(cluster.running.map(({ provider }) => provider.unsynced)).toEqual([0, 0, 0]);
    cluster.crash(leaderOf(cluster).id);
    const [survivor] = cluster.running;
    if (survivor) write(cluster, survivor, '<survivor>');
    await cluster.sim.runUntil(() => cluster.isConverged);
  });

  test('Y2: members that have not opened the room receive no updates', async () => {
    const cluster = await start();
    const [one] = cluster.followers;
    if (!one) throw new Error('too few tabs');
    one.provider.destroy();
    await cluster.sim.run(2_000);
    const before = cluster.sim.stats(one.id).bytesReceived;
    write(cluster, leaderOf(cluster), 'x'.repeat(10_000));
    await cluster.sim.run(500);
    expect(cluster.sim.stats(one.id).bytesReceived - before).toBeLessThan(2_000);
  });
});

describe('confirmations', () => {
  test('Y4: unsynced reaches 0 in each tab only after the server replies', async () => {
    const cluster = await start();
    const leader = leaderOf(cluster);
    for (const wire of cluster.wires.of(leader.id)) wire.deafen();
    for (const tab of cluster.running) write(cluster, tab, `<${tab.id}>`);
    await cluster.sim.run(3_000);
    expect(cluster.serverDoc.getText('text').toString()).toContain('<n2>');
    expect(cluster.running.map(({ provider }) => provider.unsynced)).toEqual([1, 1, 1]);
    for (const wire of cluster.wires.of(leader.id)) wire.hear();
    await everywhere(cluster, '<n1>', '<n2>', '<n3>');
  });

  test('Y4: a server that drops updates confirms nothing', async () => {
    const cluster = await start();
    cluster.wires.dropsUpdates = true;
    for (const tab of cluster.running) write(cluster, tab, `<${tab.id}>`);
    await cluster.sim.run(60_000);
    expect(cluster.running.map(({ provider }) => provider.unsynced)).toEqual([1, 1, 1]);
    expect(cluster.wires.queries).toBeLessThan(40);
  });

  test('Y4: a dropped deletion is not confirmed, although the state vector is unchanged', async () => {
    const cluster = await start();
    write(cluster, leaderOf(cluster), 'abc');
    await everywhere(cluster, 'abc');
    cluster.wires.dropsUpdates = true;
    cluster.act(leaderOf(cluster).id, ({ doc }) => doc.getText('text').delete(0, 1));
    await cluster.sim.run(5_000);
    expect(leaderOf(cluster).provider.unsynced).toBe(1);
  });

  test('Y4: deletions are confirmed', async () => {
    const cluster = await start();
    write(cluster, leaderOf(cluster), 'abc');
    await everywhere(cluster, 'abc');
    const [one] = cluster.followers;
    if (!one) throw new Error('too few tabs');
    cluster.act(one.id, ({ doc }) => doc.getText('text').delete(0, 1));
    expect(one.provider.unsynced).toBe(1);
    await everywhere(cluster, 'bc');
  });

  test('Y4: the next leader confirms edits that were pending at failover', async () => {
    const cluster = await start();
    const leader = leaderOf(cluster);
    for (const wire of cluster.wires.of(leader.id)) wire.hold();
    const [one] = cluster.followers;
    if (!one) throw new Error('too few tabs');
    write(cluster, one, '<one>');
    let isSynced = false;
    void one.provider.whenSynced().then(() => {
      isSynced = true;
    });
    await cluster.sim.run(500);
    cluster.crash(leader.id);
    await cluster.sim.run(100);
    expect([one.provider.unsynced, isSynced]).toEqual([1, false]);
    await cluster.sim.runUntil(() => isSynced);
    expect(cluster.serverDoc.getText('text').toString()).toContain('<one>');
  });

  test('Y4: whenSynced() rejects with the abort reason, or with left after teardown', async () => {
    const cluster = await start();
    cluster.stopServer();
    await cluster.sim.run(1_000);
    const { provider } = leaderOf(cluster);
    const reason = new Error('enough');
    const stop = new AbortController();
    const aborted = provider.whenSynced({ signal: stop.signal });
    const ended = provider.whenSynced();
    stop.abort(reason);
    await expect(aborted).rejects.toBe(reason);
    provider.destroy();
    await expect(ended).rejects.toMatchObject({ code: 'left' });
    await expect(provider.whenSynced()).rejects.toMatchObject({ code: 'left' });
  });

  test('Y4: every tab emits status and sync events like y-websocket', async () => {
    const cluster = await start();
    const byTab = new Map<string, unknown[]>();
    for (const { id, provider } of cluster.running) {
      const events: unknown[] = [];
      byTab.set(id, events);
      provider.on('status', ({ status }) => events.push(status));
      provider.on('sync', (isSynced) => events.push(isSynced));
    }
    cluster.stopServer();
    await cluster.sim.run(1_000);
    cluster.startServer();
    await cluster.sim.runUntil(() => isReady(cluster));
    for (const events of byTab.values()) {
      expect(events).toEqual(['connecting', false, 'connected', true]);
    }
  });
});
