import { expect, onTestFinished, test } from 'vitest';
import * as Y from 'yjs';
import { type DoyenProvider, doyenProvider } from '../src/index.ts';
import { ProviderCluster, type Tab } from './provider-cluster.ts';
import { runAs } from './virtual-platform.ts';

/**
 * Two synced tabs. `create()` adds a provider to the one in `role`, as an editor does when it
 * mounts.
 */
async function start(role = 'leader') {
  const cluster = new ProviderCluster({ seed: 8, nodes: 2 });
  onTestFinished(() => cluster.close());
  await cluster.sim.runUntil(() => cluster.running.every(({ provider }) => provider.synced));
  const tabs = [cluster.leader, ...cluster.followers];
  const [{ id, provider: first }, other] = (role === 'leader' ? tabs : tabs.reverse()) as [
    Tab,
    Tab,
  ];
  const { room } = first;
  const node = cluster.sim.node(id);
  const options = { node, room };

  function create(doc = new Y.Doc()): DoyenProvider {
    const provider = runAs(id, () => doyenProvider(doc, { ...options, connect: false }));
    onTestFinished(() => provider.destroy());
    return provider;
  }

  async function expectToSync(provider: DoyenProvider, text: string): Promise<void> {
    runAs(id, () => provider.connect());
    await cluster.sim.run(2_000);
    for (const doc of [provider.doc, other.doc]) expect(doc.getText('text').toString()).toBe(text);
    expect([provider.synced, other.provider.synced]).toEqual([true, true]);
    expect(other.faults).toEqual([]);
  }

  return { first, other, create, expectToSync };
}

const write = ({ doc }: DoyenProvider, text: string) => doc.getText('text').insert(0, text);

test.each([
  ['leader', 'the same'],
  ['leader', 'a new'],
  ['follower', 'the same'],
  ['follower', 'a new'],
])('Y8c: a %s that remounts with %s document syncs edits and cursors', async (role, which) => {
  const { first, other, create, expectToSync } = await start(role);
  write(first, 'before');
  for (let cursor = 0; cursor < 50; cursor += 1) first.awareness.setLocalState({ cursor });
  await expectToSync(first, 'before');
  first.disconnect();
  const second = create(which === 'a new' ? new Y.Doc() : first.doc);
  second.awareness.setLocalState({ cursor: 'new' });
  await expectToSync(second, 'before');
  write(second, 'after ');
  await expectToSync(second, 'after before');
  const states = [...other.provider.awareness.getStates().values()];
  expect(states.flatMap(({ cursor }) => cursor ?? [])).toEqual(['new']);
});

test.each([0, 1])(
  'Y8c: of the two providers that StrictMode creates, number %i works',
  async (kept) => {
    const { first, create, expectToSync } = await start();
    first.destroy();
    const provider = [create(), create()][kept] as DoyenProvider;
    write(provider, 'kept');
    await expectToSync(provider, 'kept');
  },
);

test('Y8c: offline edits are sent by the next provider of the same document', async () => {
  const { first, create, expectToSync } = await start();
  first.disconnect();
  write(first, 'offline');
  await expectToSync(create(first.doc), 'offline');
});

test('Y8, Y8c: an earlier provider keeps its edits, and can connect once the room is free', async () => {
  const { first, create, expectToSync } = await start();
  first.disconnect();
  const second = create();
  write(first, 'offline');
  await expectToSync(second, '');
  expect(() => first.connect()).toThrow(/^connect\(\): room .* is already open/);
  expect(first.status).toBe('disconnected');
  second.disconnect();
  await expectToSync(first, 'offline');
});

test('Y8: destroying an earlier provider does not free the room', async () => {
  const { first, create, expectToSync } = await start();
  first.disconnect();
  const second = create();
  await expectToSync(second, '');
  first.destroy();
  expect(() => create()).toThrow('already open');
  write(second, 'still');
  await expectToSync(second, 'still');
});
