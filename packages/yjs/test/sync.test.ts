import { afterEach, describe, expect, test } from 'vitest';
import { ProviderCluster, type ProviderClusterOptions, type Tab } from './provider-cluster.ts';

const labs: ProviderCluster[] = [];
afterEach(() => {
  for (const cluster of labs.splice(0)) cluster.close();
});

/** A cluster that has found its leader and the server. */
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

/** Until every tab shows `text` once and has nothing unsynced, and the server has the same. */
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
  test('Y1: ten tabs have one connection, the leader’s, and each edit takes it', async () => {
    const cluster = await start({ nodes: 10 });
    expect(cluster.wires.open).toBe(1);
    expect(cluster.wires.of(leaderOf(cluster).id)).toHaveLength(1);
    for (const tab of cluster.running) write(cluster, tab, `<${tab.id}>`);
    await everywhere(cluster, ...cluster.running.map(({ id }) => `<${id}>`));
  });

  test('Y1: it carries cluster, epoch and holder, and moves with the lead', async () => {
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

  test('Y1: the server has one connection at most at any moment of a handover', async () => {
    const cluster = await start({ hasGate: false });
    let most = 0;
    const leader = leaderOf(cluster);
    void cluster.sim.node(leader.id).leadership.resign();
    await cluster.sim.runUntil(() => {
      most = Math.max(most, cluster.wires.open);
      return cluster.leader !== undefined && cluster.leader !== leader && isReady(cluster);
    });
    expect(most).toBe(1);
  });
});

describe('edits', () => {
  test('Y2: what is written while nobody leads is everywhere when somebody does', async () => {
    const cluster = await start({ nodes: 4 });
    cluster.crash(leaderOf(cluster).id);
    await cluster.sim.run(1_000);
    for (const tab of cluster.running) write(cluster, tab, `<${tab.id}>`);
    await cluster.sim.run(200);
    expect(cluster.leader).toBeUndefined();
    await everywhere(cluster, ...cluster.running.map(({ id }) => `<${id}>`));
  });

  test('Y2: a leader’s last edit outlives it, though the server never got it', async () => {
    const cluster = await start();
    const leader = leaderOf(cluster);
    for (const wire of cluster.wires.of(leader.id)) wire.hold();
    write(cluster, leader, '<last>');
    await cluster.sim.run(100);
    cluster.crash(leader.id);
    expect(cluster.serverDoc.getText('text').toString()).not.toContain('<last>');
    await everywhere(cluster, '<last>');
  });

  test('Y2: what is written offline is everywhere once the server is back', async () => {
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

  test('Y2: two halves that were cut off from each other come together', async () => {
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

  test('Y2: a newcomer gets everything, and what it brings is everywhere', async () => {
    const cluster = await start();
    write(cluster, leaderOf(cluster), '<old>');
    await everywhere(cluster, '<old>');
    cluster.prepare('n4', (doc) => doc.getText('text').insert(0, '<brought>'));
    cluster.sim.add('n4');
    await cluster.sim.runUntil(() => isReady(cluster));
    await everywhere(cluster, '<old>', '<brought>');
  });

  test('Y2: the leader passes on at once what a newcomer brings', async () => {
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
    // Long before documents are compared again.
    await cluster.sim.runUntil(() => isThere === 3, { withinMs: 200 });
  });

  test('Y2: two that lost their first words to each other come to know of each other', async () => {
    const cluster = await start();
    const [one] = cluster.followers;
    if (!one) throw new Error('too few tabs');
    cluster.sim.add('n4');
    // All that the newcomer and one of the others say to each other is lost.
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

  test('Y2: a member that cannot keep up gets no news for a while, then all of it', async () => {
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

  test('Y2: a deletion that was lost on its way is found', async () => {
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

  test('Y2: what an observer adds to a remote change is everywhere', async () => {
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

  test('Y2: a leader that stood still, and was replaced, takes nothing back', async () => {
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

  test('Y2: without a server members keep each other equal', async () => {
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

  test('Y2: members that have not opened the room get no news of it', async () => {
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

describe('what is confirmed', () => {
  test('Y4: unsynced reaches 0 only after the server’s answer, in every tab', async () => {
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

  test('Y4: a server that drops what it is sent confirms nothing', async () => {
    const cluster = await start();
    cluster.wires.dropsUpdates = true;
    for (const tab of cluster.running) write(cluster, tab, `<${tab.id}>`);
    await cluster.sim.run(60_000);
    expect(cluster.running.map(({ provider }) => provider.unsynced)).toEqual([1, 1, 1]);
    expect(cluster.wires.questions).toBeLessThan(40);
  });

  test('Y4: a deletion that the server drops is not confirmed, though it adds nothing', async () => {
    const cluster = await start();
    write(cluster, leaderOf(cluster), 'abc');
    await everywhere(cluster, 'abc');
    cluster.wires.dropsUpdates = true;
    cluster.act(leaderOf(cluster).id, ({ doc }) => doc.getText('text').delete(0, 1));
    await cluster.sim.run(5_000);
    expect(leaderOf(cluster).provider.unsynced).toBe(1);
  });

  test('Y4: a deletion is confirmed like everything else', async () => {
    const cluster = await start();
    write(cluster, leaderOf(cluster), 'abc');
    await everywhere(cluster, 'abc');
    const [one] = cluster.followers;
    if (!one) throw new Error('too few tabs');
    cluster.act(one.id, ({ doc }) => doc.getText('text').delete(0, 1));
    expect(one.provider.unsynced).toBe(1);
    await everywhere(cluster, 'bc');
  });

  test('Y4: what was unconfirmed when the leader died is confirmed by the next', async () => {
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

  test('Y4: whenSynced rejects with the signal’s reason, and with left at the end', async () => {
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

  test('Y4: status and sync are told as y-websocket tells them, in every tab', async () => {
    const cluster = await start();
    const told = new Map<string, unknown[]>();
    for (const { id, provider } of cluster.running) {
      const events: unknown[] = [];
      told.set(id, events);
      provider.on('status', ({ status }) => events.push(status));
      provider.on('sync', (isSynced) => events.push(isSynced));
    }
    cluster.stopServer();
    await cluster.sim.run(1_000);
    cluster.startServer();
    await cluster.sim.runUntil(() => isReady(cluster));
    for (const events of told.values()) {
      expect(events).toEqual(['connecting', false, 'connected', true]);
    }
  });
});
