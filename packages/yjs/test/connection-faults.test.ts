import { inspect } from 'node:util';
import { expect, onTestFinished, test, vi } from 'vitest';
import * as Y from 'yjs';
import { doyenProvider, type ProviderFault, type ProviderOptions } from '../src/index.ts';
import { ProviderCluster } from './provider-cluster.ts';
import { runAs } from './virtual-platform.ts';
import { type Accept, Wires } from './wire.ts';

/** Starts three tabs. `reopen()` replaces a tab's provider, and records its faults. */
async function start() {
  const cluster = new ProviderCluster({ seed: 41, nodes: 3, hasGate: false, engine: 'tabs' });
  onTestFinished(() => cluster.close());
  const areSynced = () => cluster.running.every(({ provider }) => provider.synced);
  await cluster.sim.runUntil(() => cluster.tabs.size === 3 && areSynced());
  const [leader = '', follower = '', late = ''] = [cluster.leader, ...cluster.followers].map(
    (tab) => tab?.id,
  );
  const reopen = (id: string, options: Partial<ProviderOptions> = {}) => {
    const { provider: old } = cluster.tab(id);
    const target = { node: cluster.sim.node(id), room: old.room, url: 'ws://server' };
    const provider = runAs(id, () => {
      old.destroy();
      const WebSocket = cluster.wires.socketClass(id);
      return doyenProvider(new Y.Doc(), { ...target, WebSocket, ...options });
    });
    const faults: ProviderFault[] = [];
    provider.on('fault', (fault) => faults.push(fault));
    cluster.tabs.set(id, { id, doc: provider.doc, provider, faults });
    onTestFinished(() => provider.doc.destroy());
    return cluster.tab(id);
  };
  const serving = (accept: Accept) => new Wires(accept, () => 5).socketClass(leader);
  return { cluster, leader, follower, late, reopen, serving, areSynced };
}

test('Y14: every tab emits an outage once, including a tab that opens later', async () => {
  const { cluster, leader, late, reopen, areSynced } = await start();
  cluster.stopServer();
  await cluster.sim.run(20_000);
  reopen(late);
  await cluster.sim.run(60_000);
  for (const { faults, provider } of cluster.running) {
    expect(faults).toMatchObject([{ code: 'connect-failed' }]);
    expect(provider.connectionFault?.message).toBe(cluster.tab(leader).faults[0]?.message);
  }
  cluster.startServer();
  await cluster.sim.runUntil(areSynced);
  expect(cluster.running.map(({ provider }) => provider.connectionFault)).toEqual([
    null,
    null,
    null,
  ]);
  const { faults } = reopen(late);
  await cluster.sim.run(20_000);
  expect(faults).toEqual([]);
});

test.each(['leader', 'follower'] as const)(
  'Y14, Y15: reconnect() on the %s ends a refusal without the 30 s delay',
  async (role) => {
    const { cluster, areSynced, ...ids } = await start();
    for (const wire of [...cluster.wires.all]) wire.server.close(4401);
    await cluster.sim.run(2000);
    for (const { faults } of cluster.running) {
      expect(faults).toMatchObject([{ code: 'refused', closeCode: 4401 }]);
    }
    cluster.act(ids[role], ({ provider }) => provider.reconnect());
    await cluster.sim.runUntil(areSynced, { withinMs: 1000 });
    await cluster.sim.run(20_000);
    expect([cluster.leader?.id, cluster.wires.open]).toEqual([ids[role], 1]);
  },
);

test.each([
  [1009, 5],
  [1011, 11],
])(
  'Y19: an upload that ends in close code %i is one fault in every tab, and backs off',
  async (code, maxAttempts) => {
    const { cluster, follower } = await start();
    const { wires, sim } = cluster;
    const attempts = wires.urls.length;
    wires.limit = { sizeBytes: 1000, code };
    cluster.act(follower, ({ doc }) => doc.getText('text').insert(0, 'x'.repeat(1500)));
    await sim.run(2000);
    const fault = { code: 'upload-failed', closeCode: code };
    for (let elapsedMs = 0; elapsedMs < 100_000; elapsedMs += 5000) {
      for (const { provider } of cluster.running)
        expect(provider.connectionFault).toMatchObject(fault);
      await sim.run(5000);
    }
    for (const { faults } of cluster.running) expect(faults).toMatchObject([fault]);
    expect(wires.urls.length - attempts).toBeLessThanOrEqual(maxAttempts);
    wires.limit.sizeBytes = Infinity;
    await sim.run(31_000);
    for (const { provider } of cluster.running)
      expect([provider.connectionFault, provider.unsynced]).toEqual([null, 0]);
  },
);

test('Y19: an upload that still fails after an outage is reported again', async () => {
  const { cluster, follower } = await start();
  const { wires, sim } = cluster;
  const codes = () =>
    new Set(cluster.running.map(({ provider }) => provider.connectionFault?.code));
  wires.limit = { sizeBytes: 1000, code: 1009 };
  cluster.act(follower, ({ doc }) => doc.getText('text').insert(0, 'x'.repeat(1500)));
  await sim.run(2000);
  cluster.stopServer();
  await sim.run(60_000);
  expect(codes()).toEqual(new Set(['connect-failed']));
  cluster.startServer();
  await sim.run(10_000);
  expect(codes()).toEqual(new Set(['upload-failed']));
});

test('Y19: connections that drop after the server has confirmed the document are no fault', async () => {
  const { cluster, areSynced } = await start();
  for (let drops = 0; drops < 10; drops += 1) {
    for (const wire of [...cluster.wires.all]) wire.server.terminate();
    await cluster.sim.run(500);
    expect(areSynced()).toBe(true);
  }
  expect(cluster.running.flatMap(({ faults }) => faults)).toEqual([]);
});

test.each(['calls reconnect()', 'opens'])(
  'Y15, Y15a: a tab with a fresh token takes over from one whose handshake is rejected, when it %s',
  async (when) => {
    const { cluster, leader, follower, late, reopen, areSynced } = await start();
    let token = 'stale';
    const params = () => ({ token });
    cluster.wires.isReachable = (id) => id === late && token === 'fresh';
    for (const id of [late, follower, leader]) reopen(id, { params });
    await cluster.sim.run(20_000);
    expect(cluster.leader?.id).not.toBe(late);
    expect(cluster.tab(late).provider.connectionFault?.code).toBe('connect-failed');
    token = 'fresh';
    if (when === 'opens') reopen(late, { params });
    else cluster.act(late, ({ provider }) => provider.reconnect());
    await cluster.sim.runUntil(areSynced, { withinMs: 2000 });
  },
);

test('Y15: reconnect() leaves a working connection alone', async () => {
  const { cluster, leader } = await start();
  const attempts = cluster.wires.urls.length;
  for (const { id } of cluster.running) cluster.act(id, ({ provider }) => provider.reconnect());
  await cluster.sim.run(20_000);
  expect([cluster.leader?.id, cluster.wires.urls.length]).toEqual([leader, attempts]);
});

test('Y15: reconnect() abandons a params() that has not settled', async () => {
  const { cluster, leader, follower, reopen, areSynced } = await start();
  const params = vi.fn(async () => ({})).mockReturnValueOnce(new Promise(() => undefined));
  reopen(leader, { params });
  await cluster.sim.run(2000);
  cluster.act(follower, ({ provider }) => provider.reconnect());
  await cluster.sim.runUntil(areSynced, { withinMs: 1000 });
  expect(params).toHaveBeenCalledTimes(2);
});

test('Y15: calling reconnect() on every fault makes two attempts per second', async () => {
  const { cluster, leader, reopen, serving } = await start();
  const { provider, faults } = reopen(leader, {
    WebSocket: serving((socket) => socket.close(4401)),
  });
  provider.on('fault', () => provider.reconnect());
  await cluster.sim.run(4900);
  expect(faults).toHaveLength(10);
});

const TOKEN = 'secret/secret+secret';
test.each<[string, Accept | null]>([
  ['a close reason that quotes part of it', (socket) => socket.close(4401, TOKEN.slice(0, 13))],
  ['a denial', (socket) => socket.send(Uint8Array.of(2, 0, 0), {}, () => undefined)],
  ['an error that quotes the URL', null],
])('Y16: %s does not reveal the token', async (_, accept) => {
  const { cluster, leader, reopen, serving } = await start();
  const warn = vi.spyOn(console, 'warn');
  onTestFinished(() => warn.mockRestore());
  class Throwing {
    constructor(url: string) {
      throw new SyntaxError(`Invalid URL: ${url}`);
    }
  }
  reopen(leader, { params: { token: TOKEN }, WebSocket: accept ? serving(accept) : Throwing });
  await cluster.sim.run(2000);
  for (const { faults } of cluster.running) {
    expect(faults).toMatchObject([{ code: 'refused' }]);
    expect(inspect([faults, warn.mock.calls])).not.toContain('secret');
  }
});
