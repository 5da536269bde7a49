import { getEventListeners } from 'node:events';
import { type DoyenNode, join, MemoryNetwork, memory } from '@doyen/core';
import { afterEach, describe, expect, test } from 'vitest';
import { Awareness } from 'y-protocols/awareness';
import * as Y from 'yjs';
import { doyenProvider, type ProviderOptions } from '../src/index.ts';
import { ProviderCluster } from './provider-cluster.ts';
import { runAs, timerCount } from './virtual-platform.ts';

const undo: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const step of undo.splice(0).reverse()) await step();
});

async function lone(): Promise<{ node: DoyenNode }> {
  const node = await join({
    cluster: 'options',
    transport: memory({ network: new MemoryNetwork() }),
  });
  undo.push(() => node.leave());
  return { node };
}

class Silent {
  close(): void {
    // Never opened.
  }
}

describe('options', () => {
  test.each([
    [{ node: null }, TypeError],
    [{ node: {} }, TypeError],
    [{ room: undefined }, TypeError],
    [{ room: '' }, RangeError],
    [{ room: 'x'.repeat(101) }, RangeError],
    [{ room: 'a\nb' }, RangeError],
    [{ url: 'https://example' }, RangeError],
    [{ url: 'ws://example/?token=1' }, RangeError],
    [{ url: 5 }, TypeError],
    [{ awareness: {} }, TypeError],
    [{ params: { token: 5 } }, TypeError],
    [{ params: 'token' }, TypeError],
    [{ user: 'ann' }, TypeError],
    [{ user: '', node: undefined }, RangeError],
    [{ user: 7, node: undefined }, TypeError],
    [{ fallback: 'yes' }, TypeError],
    [{ WebSocket: {} }, TypeError],
    [{ disableBc: true }, TypeError],
  ])('Y8: errors name the invalid option (%j)', async (wrong, ErrorClass) => {
    const options = { ...(await lone()), room: 'r', ...wrong } as ProviderOptions;
    const [name = ''] = Object.keys(wrong);
    expect(() => doyenProvider(new Y.Doc(), options)).toThrow(ErrorClass);
    expect(() => doyenProvider(new Y.Doc(), options)).toThrow(name);
  });

  test.each([{ url: 'ws://example/?token=s3cret' }, { params: 'token=s3cret' }])(
    'Y16: an invalid option that may hold a token is not quoted (%j)',
    async (wrong) => {
      const options = { ...(await lone()), room: 'r', ...wrong } as ProviderOptions;
      expect(() => doyenProvider(new Y.Doc(), options)).toThrow(/^(?!.*s3cret).*must be/);
    },
  );

  test('Y8: rejects a doc that is not a Y.Doc', async () => {
    const options = { ...(await lone()), room: 'r' };
    for (const wrong of [undefined, 'ws://server', options]) {
      expect(() => doyenProvider(wrong as unknown as Y.Doc, options)).toThrow(
        /^doyenProvider\(\): doc must be a Y.Doc/,
      );
    }
    doyenProvider(new Y.Doc(), options).destroy();
  });

  test('Y8: a url without any WebSocket is unsupported', async () => {
    const options = { ...(await lone()), room: 'r', url: 'ws://server' };
    const { WebSocket } = globalThis;
    Object.assign(globalThis, { WebSocket: undefined });
    undo.push(() => void Object.assign(globalThis, { WebSocket }));
    expect(() => doyenProvider(new Y.Doc(), options)).toThrow(
      expect.objectContaining({ code: 'unsupported' }),
    );
  });

  test('Y8: rejects a node that has left', async () => {
    const { node } = await lone();
    await node.leave();
    expect(() => doyenProvider(new Y.Doc(), { node, room: 'r' })).toThrow(
      expect.objectContaining({ code: 'left' }),
    );
  });

  test('Y8: a room cannot be opened again on a node while its provider is connected', async () => {
    const { node } = await lone();
    const first = doyenProvider(new Y.Doc(), { node, room: 'r' });
    expect(() => doyenProvider(new Y.Doc(), { node, room: 'r' })).toThrow(TypeError);
    const other = doyenProvider(new Y.Doc(), { node, room: 'q' });
    first.destroy();
    const second = doyenProvider(new Y.Doc(), { node, room: 'r' });
    undo.push(() => {
      second.destroy();
      other.destroy();
    });
  });

  test('Y8: a room name can contain reserved URL characters', async () => {
    const urls: string[] = [];
    class Recorder extends Silent {
      constructor(url: string) {
        super();
        urls.push(url);
      }
    }
    const { node } = await lone();
    await node.leadership.waitForLeader();
    const doc = new Y.Doc();
    const options = { url: 'ws://server/', room: 'a/b?c#d', params: { token: 'x y' } };
    const provider = doyenProvider(doc, { node, WebSocket: Recorder, ...options });
    undo.push(() => provider.destroy());
    await new Promise((resolve) => setTimeout(resolve));
    const { pathname, searchParams } = new URL(urls[0] ?? '');
    expect(pathname).toBe('/a/b%3Fc%23d');
    expect(searchParams.get('token')).toBe('x y');
  });
});

describe('params', () => {
  test('Y1: params() is called each term, and a pending call does not block the next term', async () => {
    const cluster = new ProviderCluster({ seed: 13, nodes: 1 });
    undo.push(() => cluster.close());
    await cluster.sim.runUntil(() => cluster.running.every(({ provider }) => provider.synced));
    const { doc, provider } = cluster.tab('n1');
    provider.destroy();
    const { room } = provider;
    const node = cluster.sim.node('n1');
    let asked = 0;
    const again = runAs('n1', () =>
      doyenProvider(doc, {
        node,
        room,
        url: 'ws://server',
        WebSocket: cluster.wires.socketClass('n1'),
        params: () => {
          asked += 1;
          return asked === 1 ? new Promise(() => undefined) : { token: String(asked) };
        },
      }),
    );
    undo.push(() => again.destroy());
    await cluster.sim.run(1_000);
    expect(again.status).toBe('connecting');
    await node.leadership.resign();
    await cluster.sim.runUntil(() => again.synced);
    expect(cluster.wires.urls.at(-1)).toContain('token=2');
  });

  test('Y1: a failing params() causes a fault and is retried', async () => {
    const cluster = new ProviderCluster({ seed: 14, nodes: 1 });
    undo.push(() => cluster.close());
    await cluster.sim.runUntil(() => cluster.running.every(({ provider }) => provider.synced));
    const { doc, provider } = cluster.tab('n1');
    provider.destroy();
    let asked = 0;
    const again = runAs('n1', () =>
      doyenProvider(doc, {
        node: cluster.sim.node('n1'),
        room: provider.room,
        url: 'ws://server',
        WebSocket: cluster.wires.socketClass('n1'),
        params: async () => {
          asked += 1;
          if (asked === 1) throw new Error('no token');
          return { token: 'good' };
        },
      }),
    );
    undo.push(() => again.destroy());
    const faults: unknown[] = [];
    again.on('fault', ({ code }) => faults.push(code));
    await cluster.sim.run(1_000);
    expect([faults, again.status]).toEqual([['refused'], 'disconnected']);
    await cluster.sim.runUntil(() => again.synced, { withinMs: 31_000 });
  });

  test('Y1: a final close code causes a fault and is retried after 30 s', async () => {
    const cluster = new ProviderCluster({ seed: 15, nodes: 2 });
    undo.push(() => cluster.close());
    await cluster.sim.runUntil(() => cluster.running.every(({ provider }) => provider.synced));
    const before = cluster.wires.urls.length;
    for (const wire of [...cluster.wires.all]) wire.server.close(4401, 'token expired');
    await cluster.sim.run(29_000);
    expect(cluster.wires.urls.length).toBe(before);
    expect(cluster.leader?.faults).toMatchObject([{ code: 'refused', closeCode: 4401 }]);
    expect(cluster.running.map(({ provider }) => provider.status)).toEqual(
      Array(2).fill('disconnected'),
    );
    await cluster.sim.runUntil(() => cluster.running.every(({ provider }) => provider.synced), {
      withinMs: 3_000,
    });
  });
});

describe('teardown', () => {
  /** Counts the listeners on a node. */
  function listeners(cluster: ProviderCluster, id: string): number {
    const node = cluster.sim.node(id);
    const types = ['memberjoin', 'memberleave', 'memberalive', 'linkchange', 'statechange'];
    const channel = node.channel(`doyen.yjs.v1/${cluster.tab(id).provider.room}`);
    return [
      ...types.map((type) => getEventListeners(node, type)),
      getEventListeners(node.leadership, 'change'),
      ...['message', 'gap', 'dropped'].map((type) => getEventListeners(channel, type)),
    ].flat().length;
  }

  test('Y8: destroy() is idempotent and leaks no timers, listeners or connections', async () => {
    const cluster = new ProviderCluster({ seed: 7, nodes: 2 });
    undo.push(() => cluster.close());
    await cluster.sim.runUntil(() => cluster.running.every(({ provider }) => provider.synced));
    for (const { id, provider, doc } of cluster.running) {
      const doubled = listeners(cluster, id);
      provider.destroy();
      provider.destroy();
      expect(provider.status).toBe('disconnected');
      await cluster.sim.run(100);
      // Compare the difference, because the simulator adds its own listeners.
      expect(doubled - listeners(cluster, id)).toBe(10);
      const { _observers } = doc as unknown as { _observers: Map<string, Set<unknown>> };
      expect([...(_observers.get('update') ?? [])]).toEqual([]);
    }
    await cluster.sim.run(100);
    expect(cluster.running.map(({ id }) => timerCount(id))).toEqual([0, 0]);
    expect(cluster.wires.open).toBe(0);
  });

  test('Y8: opening, closing and reopening in one task leaves a working provider', async () => {
    const cluster = new ProviderCluster({ seed: 8, nodes: 2 });
    undo.push(() => cluster.close());
    await cluster.sim.runUntil(() => cluster.running.every(({ provider }) => provider.synced));
    const { id, doc, provider } = cluster.tab('n2');
    provider.destroy();
    const options = {
      node: cluster.sim.node(id),
      room: provider.room,
      url: 'ws://server',
      WebSocket: cluster.wires.socketClass(id),
    };
    runAs(id, () => doyenProvider(doc, options).destroy());
    const again = runAs(id, () => doyenProvider(doc, options));
    undo.push(() => again.destroy());
    cluster.act(id, () => doc.getText('text').insert(0, 'again'));
    await cluster.sim.runUntil(() => again.synced && again.unsynced === 0);
    expect(cluster.serverDoc.getText('text').toString()).toBe('again');
    expect(cluster.wires.open).toBe(1);
  });

  test('Y8: the provider is destroyed with its document or node', async () => {
    const cluster = new ProviderCluster({ seed: 9, nodes: 3 });
    undo.push(() => cluster.close());
    await cluster.sim.runUntil(() => cluster.running.every(({ provider }) => provider.synced));
    cluster.tab('n2').doc.destroy();
    expect(cluster.tab('n2').provider.status).toBe('disconnected');
    const events: string[] = [];
    cluster.tab('n1').provider.on('status', ({ status }) => events.push(status));
    cluster.sim.leave('n1');
    await cluster.sim.run(2_000);
    expect(events.at(-1)).toBe('disconnected');
    expect(timerCount('n1')).toBe(0);
  });

  test('Y8: destroy() preserves a supplied awareness and destroys its own', async () => {
    const { node } = await lone();
    const doc = new Y.Doc();
    const given = new Awareness(doc);
    given.setLocalState({ name: 'me' });
    doyenProvider(doc, { node, room: 'r', awareness: given }).destroy();
    expect(given.getLocalState()).toEqual({ name: 'me' });
    const made = doyenProvider(doc, { node, room: 'r' });
    made.destroy();
    expect(made.awareness.getLocalState()).toBeNull();
    given.destroy();
  });
});

describe('faults', () => {
  test('Y1: reports a fault if the leader has not opened the room', async () => {
    // The follower is not a candidate, or it would receive leadership.
    const cluster = new ProviderCluster({
      seed: 10,
      nodes: ['n1', { id: 'n2', candidate: false }],
    });
    undo.push(() => cluster.close());
    await cluster.sim.runUntil(() => cluster.running.every(({ provider }) => provider.synced));
    cluster.leader?.provider.destroy();
    const [follower] = cluster.followers;
    await cluster.sim.run(30_000);
    expect(follower?.faults.map(({ code }) => code)).toEqual(['leader-absent']);
    expect(follower?.provider.status).toBe('connecting');
  });

  test('Y5: a document that does not fit into a message is a fault, not an exception', async () => {
    const cluster = new ProviderCluster({ seed: 11, nodes: 2 });
    undo.push(() => cluster.close());
    await cluster.sim.runUntil(() => cluster.running.every(({ provider }) => provider.synced));
    const [one] = cluster.followers;
    if (!one) throw new Error('too few tabs');
    cluster.act(one.id, ({ doc }) => doc.getMap('map').set('big', 'x'.repeat(17 * 1024 * 1024)));
    await cluster.sim.run(1_000);
    expect(one.faults.map(({ code }) => code)).toContain('too-large');
    expect(one.provider.unsynced).toBe(1);
  });

  test('Y4: a throwing observer does not stop syncing', async () => {
    const cluster = new ProviderCluster({ seed: 12, nodes: 2 });
    undo.push(() => cluster.close());
    await cluster.sim.runUntil(() => cluster.running.every(({ provider }) => provider.synced));
    const [one] = cluster.followers;
    if (!one || !cluster.leader) throw new Error('too few tabs');
    one.doc.getText('text').observe(() => {
      throw new Error('of the application');
    });
    cluster.act(cluster.leader.id, ({ doc }) => doc.getText('text').insert(0, 'on'));
    await cluster.sim.run(500);
    expect(one.doc.getText('text').toString()).toBe('on');
    expect(one.faults).toMatchObject([{ code: 'apply-failed' }]);
  });
});
