import { type DoyenNode, join, MemoryNetwork, memory } from '@doyen/core';
import { YJS_CHANNEL } from '@doyen/core/internal';
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { Awareness } from 'y-protocols/awareness';
import * as Y from 'yjs';
import { resendAfterRestart } from '../../../test-support/simulated-cluster.ts';
import { doyenProvider, type ProviderOptions } from '../src/index.ts';
import { encodeEnvelope } from '../src/provider/message.ts';
import { Router } from '../src/provider/router.ts';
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

describe('options', () => {
  test.each([
    [{ node: undefined }, TypeError],
    [{ node: null }, TypeError],
    [{ node: {} }, TypeError],
    [{ room: undefined }, TypeError],
    [{ room: '' }, RangeError],
    [{ room: 'x'.repeat(101) }, RangeError],
    [{ room: 'a\nb' }, RangeError],
    [{ awareness: {} }, TypeError],
    [{ connect: 'yes' }, TypeError],
    [{ disableBc: true }, TypeError],
  ])('Y8: errors name the invalid option (%j)', async (wrong, ErrorClass) => {
    const options = { ...(await lone()), room: 'r', ...wrong } as ProviderOptions;
    const [name = ''] = Object.keys(wrong);
    expect(() => doyenProvider(new Y.Doc(), options)).toThrow(ErrorClass);
    expect(() => doyenProvider(new Y.Doc(), options)).toThrow(name);
  });

  test('Y8b: a numeric room is told to be a string', async () => {
    const options = { ...(await lone()), room: 42 } as unknown as ProviderOptions;
    expect(() => doyenProvider(new Y.Doc(), options)).toThrow(/room must be a string.*42/);
  });

  test("Y8b: a server's option is unknown, and its value is not quoted", async () => {
    const options = { ...(await lone()), room: 'r', url: 's3cret' } as unknown as ProviderOptions;
    expect(() => doyenProvider(new Y.Doc(), options)).toThrow(
      /^(?!.*s3cret).*unknown option "url"/,
    );
  });

  test('Y8: rejects a doc that is not a Y.Doc', async () => {
    const options = { ...(await lone()), room: 'r' };
    for (const wrong of [undefined, 'ws://server', options]) {
      expect(() => doyenProvider(wrong as unknown as Y.Doc, options)).toThrow(
        /^doyenProvider\(\): doc must be a Y.Doc/,
      );
    }
    doyenProvider(new Y.Doc(), options).destroy();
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
});

describe('a node that has left', () => {
  async function start() {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
    onTestFinished(() => warn.mockRestore());
    const { node } = await lone();
    const earlier = doyenProvider(new Y.Doc(), { node, room: 'r' });
    await node.leave();

    async function warnings(): Promise<unknown[]> {
      await new Promise((resolve) => setTimeout(resolve, 10));
      return warn.mock.calls.map((values) => values.at(-1));
    }
    return { options: { node, room: 'r' }, earlier, warnings };
  }

  test.each([true, false])(
    'Y8e: a provider that is kept warns once, and never syncs (connect: %s)',
    async (connect) => {
      const { options, warnings } = await start();
      const provider = doyenProvider(new Y.Doc(), { ...options, connect });
      expect([provider.status, provider.shouldConnect]).toEqual(['disconnected', false]);
      await expect(provider.whenSynced()).rejects.toMatchObject({ code: 'left' });
      expect(await warnings()).toEqual([
        expect.stringMatching(/^\[doyen\] doyenProvider\(\): .*"r".* has left/),
      ]);
      // Its awareness would otherwise keep an interval running.
      expect(provider.awareness.getLocalState()).toBeNull();
    },
  );

  test('Y8e: connect() warns, although the node’s leaving does not', async () => {
    const { earlier, warnings } = await start();
    expect(await warnings()).toEqual([]);
    earlier.connect();
    earlier.connect();
    await expect(earlier.whenSynced()).rejects.toMatchObject({ code: 'left' });
    expect(await warnings()).toEqual([expect.stringMatching(/^\[doyen\] connect\(\): /)]);
  });

  test('Y8e: a provider that is cleaned up immediately does not warn', async () => {
    const { options, earlier, warnings } = await start();
    doyenProvider(new Y.Doc(), options).destroy();
    doyenProvider(new Y.Doc(), options).doc.destroy();
    const disconnected = doyenProvider(new Y.Doc(), options);
    disconnected.disconnect();
    await expect(disconnected.whenSynced()).rejects.toMatchObject({ code: 'left' });
    earlier.connect();
    earlier.disconnect();
    expect(await warnings()).toEqual([]);
  });
});

describe('teardown', () => {
  test('Y8: destroy() is idempotent and leaks no timers or listeners', async () => {
    const cluster = new ProviderCluster({ seed: 7, nodes: 2 });
    undo.push(() => cluster.close());
    await cluster.sim.runUntil(() => cluster.running.every(({ provider }) => provider.synced));
    for (const { id, provider, doc } of cluster.running) {
      provider.destroy();
      provider.destroy();
      expect(provider.status).toBe('disconnected');
      await cluster.sim.run(100);
      const { rooms, stateListeners } = Router.of(cluster.sim.node(id));
      expect([rooms.size, stateListeners.size]).toEqual([0, 0]);
      const { _observers } = doc as unknown as { _observers: Map<string, Set<unknown>> };
      expect([...(_observers.get('update') ?? [])]).toEqual([]);
    }
    await cluster.sim.run(100);
    expect(cluster.running.map(({ id }) => timerCount(id))).toEqual([0, 0]);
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
    };
    runAs(id, () => doyenProvider(doc, options).destroy());
    const again = runAs(id, () => doyenProvider(doc, options));
    undo.push(() => again.destroy());
    cluster.act(id, () => doc.getText('text').insert(0, 'again'));
    await cluster.sim.runUntil(() => again.synced);
    expect(cluster.tab('n1').doc.getText('text').toString()).toBe('again');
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
  test('Y5: a document that does not fit into a message is a fault, not an exception', async () => {
    const cluster = new ProviderCluster({ seed: 11, nodes: 2 });
    undo.push(() => cluster.close());
    await cluster.sim.runUntil(() => cluster.running.every(({ provider }) => provider.synced));
    const [one] = cluster.followers;
    if (!one) throw new Error('too few tabs');
    cluster.act(one.id, ({ doc }) => doc.getMap('map').set('big', 'x'.repeat(17 * 1024 * 1024)));
    await cluster.sim.run(1_000);
    expect(one.faults.map(({ code }) => code)).toContain('too-large');
  });

  test('Y5b: a throwing observer does not stop syncing', async () => {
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

  test('Y5b: an awareness listener that throws keeps a provider neither from disconnecting nor from connecting', async () => {
    const cluster = new ProviderCluster({ seed: 10, nodes: 2 });
    undo.push(() => cluster.close());
    await cluster.sim.runUntil(() => cluster.isSynced);
    const { provider, faults } = cluster.tab('n1');
    const { awareness } = cluster.tab('n2').provider;
    const listener = (): never => {
      throw new Error('A bug in the app');
    };
    provider.awareness.on('update', listener);
    undo.push(() => provider.awareness.off('update', listener));
    runAs('n1', () => provider.disconnect());
    await cluster.sim.runUntil(() => awareness.getStates().size === 1);
    runAs('n1', () => provider.connect());
    await cluster.sim.runUntil(() => provider.synced && provider.awareness.getStates().size === 2);
    expect(new Set(faults.map(({ code }) => code))).toEqual(new Set(['apply-failed']));
  });
});

describe('a fault that nobody listens to', () => {
  /** Sends three malformed messages to a provider, and returns what is logged. */
  async function logOf({ hasListener }: { readonly hasListener: boolean }): Promise<string[]> {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
    onTestFinished(() => warn.mockRestore());
    const cluster = new ProviderCluster({ seed: 3, nodes: 2 });
    undo.push(() => cluster.close());
    await cluster.sim.runUntil(() => cluster.isSynced);
    const node = cluster.sim.node('n1');
    const provider = runAs('n1', () => doyenProvider(new Y.Doc(), { node, room: 'r' }));
    undo.push(() => provider.destroy());
    if (hasListener) provider.on('fault', () => undefined);
    const malformed = encodeEnvelope('r', Uint8Array.of(99));
    for (let at = 0; at < 3; at += 1) cluster.sendRaw('n2', 'n1', malformed);
    await cluster.sim.run(1_000);
    return warn.mock.calls.map((values) => values.slice(1).join(' '));
  }

  test('Y21: is logged once, with the name of the document', async () => {
    expect(await logOf({ hasListener: false })).toEqual([
      expect.stringMatching(/^\[doyen\] malformed in document "r": .*n2/),
    ]);
  });

  test("Y21: does not hide an observer's error behind a different one", async () => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
    onTestFinished(() => warn.mockRestore());
    const cluster = new ProviderCluster({ seed: 3, nodes: 2 });
    undo.push(() => cluster.close());
    await cluster.sim.runUntil(() => cluster.isSynced);
    const [reader, writer] = ['n1', 'n2'].map((id) => {
      const node = cluster.sim.node(id);
      const provider = runAs(id, () => doyenProvider(new Y.Doc(), { node, room: 'r' }));
      undo.push(() => provider.destroy());
      return provider.doc;
    });
    for (const name of ['preview', 'outline']) {
      reader.getText().observe(() => {
        throw new Error(name);
      });
    }

    for (const text of ['a', 'b']) {
      runAs('n2', () => writer.getText().insert(0, text));
      await cluster.sim.run(1000);
    }
    expect(warn.mock.calls.map((values) => values.at(-1).message)).toEqual(['preview', 'outline']);
  });

  test('Y21: is not logged once there is a listener', async () => {
    expect(await logOf({ hasListener: true })).toEqual([]);
  });
});

test('M1a: an update for a participant does not reach the member that replaces it', async () => {
  const cluster = new ProviderCluster({ seed: 1, nodes: 2 });
  onTestFinished(() => cluster.close());
  await cluster.sim.run(5000);

  const route = { from: 'n1', to: 'n2', channel: YJS_CHANNEL };
  const type = () => runAs('n1', () => cluster.tabs.get('n1')?.doc.getText().insert(0, 'Hello'));
  expect(await resendAfterRestart(cluster.sim, route, type)).toEqual(['dropped']);
});
