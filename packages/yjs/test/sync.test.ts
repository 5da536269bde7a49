import { afterEach, describe, expect, test } from 'vitest';
import * as Y from 'yjs';
import { corrected } from './autosave/office.ts';
import { ProviderCluster, type ProviderClusterOptions, type Tab } from './provider-cluster.ts';

const labs: ProviderCluster[] = [];
afterEach(() => {
  for (const cluster of labs.splice(0)) cluster.close();
});

/** Starts a cluster and waits until it has synced. */
async function start(options: Partial<ProviderClusterOptions> = {}): Promise<ProviderCluster> {
  const cluster = new ProviderCluster({ seed: 1, nodes: 3, ...options });
  labs.push(cluster);
  await cluster.sim.runUntil(() => cluster.isSynced);
  return cluster;
}

function leaderOf(cluster: ProviderCluster): Tab {
  if (!cluster.leader) throw new Error('nobody leads');
  return cluster.leader;
}

function write(cluster: ProviderCluster, { id }: Tab, text: string): void {
  cluster.act(id, ({ doc }) => doc.getText('text').insert(0, text));
}

/** Waits until every tab has each text exactly once. */
async function everywhere(cluster: ProviderCluster, ...texts: readonly string[]): Promise<void> {
  const count = (text: string, piece: string) => text.split(piece).length - 1;
  await cluster.sim.runUntil(() => {
    if (!cluster.isConverged) return false;
    const text = cluster.running[0]?.doc.getText('text').toString() ?? '';
    return texts.every((piece) => count(text, piece) === 1);
  });
}

describe('edits', () => {
  test('Y2a: ten tabs have each other’s edits before any digests are compared', async () => {
    const cluster = await start({ nodes: 10 });
    for (const tab of cluster.running) write(cluster, tab, `<${tab.id}>`);
    await cluster.sim.runUntil(() => cluster.isConverged, { withinMs: 200 });
    await everywhere(cluster, ...cluster.running.map(({ id }) => `<${id}>`));
  });

  test('Y2: edits made without a leader propagate once one is elected', async () => {
    const cluster = await start({ nodes: 4 });
    cluster.sim.crash(leaderOf(cluster).id);
    await cluster.sim.run(1_000);
    for (const tab of cluster.running) write(cluster, tab, `<${tab.id}>`);
    await cluster.sim.run(200);
    expect(cluster.leader).toBeUndefined();
    await everywhere(cluster, ...cluster.running.map(({ id }) => `<${id}>`));
  });

  test('Y2: a leader’s last edit survives it', async () => {
    const cluster = await start();
    const leader = leaderOf(cluster);
    write(cluster, leader, '<last>');
    await cluster.sim.run(100);
    cluster.sim.crash(leader.id);
    await everywhere(cluster, '<last>');
  });

  test('Y2: a new member receives the document and contributes its own content', async () => {
    const cluster = await start();
    write(cluster, leaderOf(cluster), '<old>');
    await everywhere(cluster, '<old>');
    cluster.prepare('n4', (doc) => doc.getText('text').insert(0, '<brought>'));
    cluster.sim.add('n4');
    await cluster.sim.runUntil(() => cluster.isSynced);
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
      return cluster.intercept(node.id, ({ to }, send) => (to === other ? 'sent' : send()));
    });
    await cluster.sim.runUntil(() => cluster.isSynced);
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
    let sentBytes = 0;
    const restore = cluster.intercept(leader.id, ({ to, data }, send) => {
      if (to !== slow.id) return send();
      sentBytes += data.length;
      return send() && 'queued';
    });
    write(cluster, leader, 'x'.repeat(20_000));
    await cluster.sim.run(1);
    const before = sentBytes;
    for (let at = 0; at < 50; at += 1) write(cluster, leader, 'x'.repeat(1_000));
    await cluster.sim.run(500);
    expect(sentBytes - before).toBeLessThan(500);
    restore();
    await cluster.sim.runUntil(() => slow.doc.getText('text').length === 70_000);
  });

  test('Y2e: after a large message, a member catches up once, although typing goes on', async () => {
    const cluster = await start({ nodes: 2 });
    const [leader, other] = [leaderOf(cluster), cluster.followers[0] as Tab];
    cluster.act(leader.id, ({ doc }) => Y.applyUpdate(doc, corrected(5000)));

    // A large message takes half a second to leave, and whatever follows it is queued meanwhile.
    let [busyUntil, largeCount] = [0, 0];
    for (const { id } of [leader, other]) {
      cluster.intercept(id, ({ data }, send) => {
        if (data.length > 10_000) [busyUntil, largeCount] = [cluster.sim.now + 500, largeCount + 1];
        return send() && cluster.sim.now < busyUntil ? 'queued' : 'sent';
      });
    }

    const lengthOf = ({ doc }: Tab) => doc.getText('text').length;
    let lateCount = 0;
    for (let count = 0; count < 150; count += 1) {
      write(cluster, leader, 'x');
      await cluster.sim.run(200);
      if (count >= 50 && lengthOf(other) !== lengthOf(leader)) lateCount += 1;
      if (count === 50) largeCount = 0;
    }
    expect([lateCount, largeCount]).toEqual([0, 0]);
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
    cluster.sim.pause(former.id);
    await cluster.sim.runUntil(() => cluster.leader !== undefined && cluster.leader !== former);
    for (const tab of cluster.followers) if (tab !== former) write(cluster, tab, `<${tab.id}>`);
    await cluster.sim.run(5_000);
    cluster.sim.resume(former.id);
    write(cluster, former, '<after>');
    await everywhere(cluster, '<before>', '<after>');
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

describe('status', () => {
  test('Y4: a new member is synced only once it has the leader’s document', async () => {
    const cluster = await start();
    write(cluster, leaderOf(cluster), '<old>');
    cluster.sim.add('n4');
    await cluster.sim.run(1);
    const { provider, doc } = cluster.tab('n4');
    let text: string | undefined;
    void provider.whenSynced().then(() => (text = doc.getText('text').toString()));
    expect(provider.synced).toBe(false);
    await cluster.sim.runUntil(() => text !== undefined);
    expect([text, provider.status]).toEqual(['<old>', 'connected']);
  });

  test('Y4a: whenSynced() rejects with the abort reason, or with left after teardown', async () => {
    const cluster = await start();
    const { id, provider } = leaderOf(cluster);
    cluster.act(id, () => provider.disconnect());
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

  test('Y4b: a member that is cut off is connecting until it finds the others again', async () => {
    const cluster = await start({ nodes: 4 });
    const [{ id, provider }, ...others] = cluster.followers as [Tab, Tab, Tab];
    const events: string[] = [];
    provider.on('status', ({ status }) => events.push(status));
    cluster.sim.net.partition([[id], [leaderOf(cluster), ...others].map((tab) => tab.id)]);
    await cluster.sim.runUntil(() => cluster.sim.node(id).state === 'isolated');
    cluster.sim.net.heal();
    await cluster.sim.runUntil(() => cluster.sim.node(id).state === 'joined');
    expect(events).toEqual(['connecting', 'connected']);
  });
});
