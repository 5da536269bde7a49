import { DoyenError } from '@doyen/core';
import { fakeTabs } from '@doyen/core/testing';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import * as Y from 'yjs';
import { hocuspocusProvider } from '../src/hocuspocus.ts';
import { type DoyenProvider, doyenProvider } from '../src/index.ts';
import { ProviderCluster, type Tab } from './provider-cluster.ts';
import { runAs } from './virtual-platform.ts';

const TARGET = { url: 'ws://server', room: 'r' };

test('Y20d: credentials without user or node are rejected, with the reason', () => {
  expect(() => doyenProvider(new Y.Doc(), { ...TARGET, params: { token: 's3cret' } })).toThrow(
    /^(?!.*s3cret)doyenProvider\(\): params requires user.*another's login/,
  );
  expect(() => hocuspocusProvider(new Y.Doc(), { ...TARGET, token: 's3cret' })).toThrow(
    /^(?!.*s3cret)hocuspocusProvider\(\): token requires user/,
  );
});

test.each([doyenProvider, hocuspocusProvider])(
  'Y20d: where there are no tabs, omitting node is unsupported (%#)',
  (create) => {
    expect(() => create(new Y.Doc(), { ...TARGET, connect: false })).toThrow(
      expect.objectContaining({
        code: 'unsupported',
        message: expect.stringContaining('Pass the node option'),
      }),
    );
  },
);

describe('under fakeTabs()', () => {
  function open(): DoyenProvider {
    const provider = doyenProvider(new Y.Doc(), { room: 'r' });
    onTestFinished(() => provider.destroy());
    return provider;
  }

  test('Y20: providers without a url sync with each other', async () => {
    onTestFinished(fakeTabs().close);
    const [one, other] = [open(), open()];
    one.doc.getText('text').insert(0, 'Hello');
    await expect.poll(() => other.doc.getText('text').toString()).toBe('Hello');
    await expect.poll(() => [one.status, other.status]).toEqual(['connected', 'connected']);
  });

  test('Y8a, Y20a: destroying a provider before it has joined rejects whenSynced()', async () => {
    onTestFinished(fakeTabs().close);
    const provider = open();
    const synced = provider.whenSynced();
    provider.destroy();
    await expect(synced).rejects.toMatchObject({ code: 'left' });
    expect([provider.node, provider.status]).toEqual([null, 'disconnected']);
  });

  test('Y5b, Y20b: an awareness listener that throws keeps a provider neither from joining nor from leaving', async () => {
    onTestFinished(fakeTabs().close);
    const [provider] = [open(), open()];
    const faults = new Set<string>();
    provider.on('fault', ({ code }) => faults.add(code));
    const listener = () => {
      throw new Error('A bug in the app');
    };
    provider.awareness.on('update', listener);
    onTestFinished(() => provider.awareness.off('update', listener));
    await expect.poll(() => provider.awareness.getStates().size).toBe(2);
    const { node } = provider;
    provider.disconnect();
    await expect.poll(() => node?.state).toBe('left');
    expect([...faults]).toEqual(['apply-failed']);
  });

  test('Y9a: the last events tell the truth when a listener disconnects', async () => {
    onTestFinished(fakeTabs().close);
    const provider = open();
    let isSynced = false;
    provider.on('sync', (value) => (isSynced = value));
    provider.on('synced', () => provider.disconnect());
    await expect.poll(() => provider.status, { timeout: 10_000 }).toBe('disconnected');
    expect(isSynced).toBe(false);
  });

  test('Y20c: a node that fails is replaced, and one that leaves ends the provider', async () => {
    onTestFinished(fakeTabs().close);
    const provider = open();
    const faults: unknown[] = [];
    provider.on('fault', ({ cause }) => faults.push(cause));
    await expect.poll(() => provider.status).toBe('connected');
    const first = provider.node;
    Object(first?.engine).onFailure('duplicate-id', 'Another tab has this id.');
    expect(faults).toEqual([expect.any(DoyenError)]);
    expect([provider.node, provider.status]).toEqual([null, 'connecting']);
    await expect.poll(() => provider.status, { timeout: 10_000 }).toBe('connected');
    expect(provider.node).not.toBe(first);
    await provider.node?.leave();
    expect([provider.node, provider.shouldConnect]).toEqual([null, false]);
  });
});

describe('a fault that nobody listens to', () => {
  /** Opens a second document on one of two nodes, and returns what is logged in the next 30 s. */
  async function logOf(role: 'leader' | 'follower', listen = false): Promise<string[]> {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
    const cluster = new ProviderCluster({ seed: 3, nodes: 2 });
    onTestFinished(() => {
      cluster.close();
      warn.mockRestore();
    });
    await cluster.sim.runUntil(() => cluster.running.every(({ provider }) => provider.synced));
    const { id } = (role === 'leader' ? cluster.leader : cluster.followers[0]) as Tab;
    const provider = runAs(id, () =>
      doyenProvider(new Y.Doc(), {
        ...TARGET,
        node: cluster.sim.node(id),
        WebSocket: cluster.wires.socketClass(id),
        params: () => Promise.reject(new Error('s3cret has expired')),
      }),
    );
    if (listen) provider.on('fault', () => undefined);
    await cluster.sim.run(30_000);
    provider.destroy();
    return warn.mock.calls.map((values) => values.slice(1).join(' '));
  }

  test('Y21: is logged, and for a second document on one node it names the fix', async () => {
    expect(await logOf('follower')).toEqual([
      expect.stringMatching(/^\[doyen\] leader-absent in document "r": .*Omit the node option/),
    ]);
  });

  test('Y21: is not logged once there is a listener', async () => {
    expect(await logOf('follower', true)).toEqual([]);
  });

  test('Y16, Y21: is logged without the error that params() threw', async () => {
    expect(await logOf('leader')).toEqual([
      expect.stringMatching(/^(?!.*s3cret)\[doyen\] refused/s),
    ]);
  });
});
