import { expect, onTestFinished, test } from 'vitest';
import { doyenProvider, type ProviderOptions } from '../src/index.ts';
import { ProviderCluster } from './provider-cluster.ts';
import { runAs } from './virtual-platform.ts';
import { type Accept, Wires } from './wire.ts';

/** Opens a provider on a single node, and runs for one second. */
async function start(options: Partial<ProviderOptions> = {}) {
  const cluster = new ProviderCluster({ seed: 31, nodes: 1, hasGate: false });
  await cluster.sim.runUntil(() => cluster.tabs.get('n1')?.provider.synced === true);
  const { doc, provider: first } = cluster.tab('n1');
  first.destroy();
  const target = { node: cluster.sim.node('n1'), room: first.room, url: 'ws://server' };
  const provider = runAs('n1', () =>
    doyenProvider(doc, { ...target, WebSocket: cluster.wires.socketClass('n1'), ...options }),
  );
  onTestFinished(() => {
    provider.destroy();
    cluster.close();
  });
  const faults: string[] = [];
  provider.on('fault', ({ code }) => faults.push(code));
  await cluster.sim.run(1000);
  return { cluster, provider, faults };
}

test.each([1006, 4401, 4403])(
  'Y12: reconnects with a fresh token after close code %d',
  async (code) => {
    let token = 'old';
    const { cluster, provider } = await start({ params: async () => ({ token }) });
    token = 'fresh';
    for (const wire of [...cluster.wires.all]) wire.server.close(code);
    await cluster.sim.run(1000);
    expect(cluster.wires.urls.at(-1)).toContain('token=fresh');
    expect(provider.synced).toBe(true);
  },
);

test('Y12: reconnects with a fresh token after a silent connection times out', async () => {
  let calls = 0;
  const { cluster, provider } = await start({ params: () => ({ token: String(++calls) }) });
  for (const wire of cluster.wires.all) wire.deafen();
  await cluster.sim.run(40_000);
  expect(cluster.wires.urls.at(-1)).toContain('token=2');
  expect(provider.synced).toBe(true);
});

test('Y12: backs off from a server that rejects every token', async () => {
  const wires = new Wires(
    (socket) => socket.close(4401),
    () => 5,
  );
  const { cluster } = await start({ WebSocket: wires.socketClass('n1'), params: () => ({}) });
  await cluster.sim.run(50_000);
  expect(wires.urls).toHaveLength(7);
});

test('Y13: failed handshakes are one fault per outage, and a quick restart is none', async () => {
  const { cluster, provider, faults } = await start();
  for (const outageMs of [1000, 60_000, 5000]) {
    cluster.stopServer();
    await cluster.sim.run(outageMs);
    cluster.startServer();
    await cluster.sim.runUntil(() => provider.synced, { withinMs: 3000 });
    // An outage before the server has confirmed the document would count toward Y19.
    await cluster.sim.run(100);
  }
  expect(faults).toEqual(['connect-failed', 'connect-failed']);
});

test('Y19: a server that goes down during every sync is upload-failed, despite the outages between', async () => {
  const { cluster, provider, faults } = await start();
  for (const outageMs of [1000, 60_000, 5000]) {
    cluster.stopServer();
    await cluster.sim.run(outageMs);
    cluster.startServer();
    await cluster.sim.runUntil(() => provider.synced, { withinMs: 3000 });
  }
  expect(faults).toEqual(['connect-failed', 'upload-failed', 'connect-failed']);
  await cluster.sim.run(1000);
  expect(provider.connectionFault).toBeNull();
});

test.each<[string, Accept]>([
  ['stays silent', () => undefined],
  ['hangs up', (socket) => socket.close(1002)],
  ['sends no sync message', (socket) => socket.send(Uint8Array.of(3), {}, () => undefined)],
])('Y13: a server that %s is one fault', async (_, accept) => {
  const { cluster, provider, faults } = await start({
    WebSocket: new Wires(accept, () => 5).socketClass('n1'),
  });
  for (const ms of [10_000, 60_000]) {
    await cluster.sim.run(ms);
    expect([provider.status, faults]).toEqual(['connecting', ['sync-failed']]);
  }
});

test('Y13: syncs once a server that stayed silent is fixed', async () => {
  const silent = new Wires(
    () => undefined,
    () => 5,
  ).socketClass('n1');
  let current = silent;
  const { cluster, provider, faults } = await start({
    WebSocket: new Proxy(silent, { construct: (_, given) => Reflect.construct(current, given) }),
  });
  await cluster.sim.run(10_000);
  expect(faults).toEqual(['sync-failed']);
  current = cluster.wires.socketClass('n1');
  await cluster.sim.runUntil(() => provider.synced, { withinMs: 60_000 });
});

test('Y13: a params() that never settles is a fault', async () => {
  const { cluster, faults } = await start({ params: () => new Promise(() => undefined) });
  await cluster.sim.run(10_000);
  expect(faults).toEqual(['connect-failed']);
});
