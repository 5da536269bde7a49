import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { storeFence } from '@doyen/core/fence';
import { systemPlatform } from '@doyen/core/internal';
import {
  type DurableObjectStorage,
  durableObjectStore,
  fileStore,
  memoryStore,
} from '@doyen/core/store';
import { describe, expect, it, onTestFinished } from 'vitest';
import { samples } from '../../../../test-support/formats/samples.ts';
import { CopiesJournal } from '../../src/replicated/runtime/copies/journal.ts';
import { CopiesIndex } from '../../src/replicated/runtime/copies/journal-index.ts';
import { addItems, joinAlone } from './list.ts';

async function restoreFiles(name: string) {
  const folder = await mkdtemp(path.join(tmpdir(), 'doyen-formats-'));
  onTestFinished(() => rm(folder, { recursive: true, maxRetries: 5 }));
  for (const [file, content] of samples<[string, string | Uint8Array]>('0.1/files'))
    await writeFile(path.join(folder, file), content);
  return fileStore(path.join(folder, name));
}

async function restoreDurableObject() {
  const values = new Map(samples<[string, unknown]>('0.1/durable-object'));
  const storage: DurableObjectStorage = {
    get: async (key) => values.get(key),
    put: async (key, value) => void values.set(key, value),
    delete: async (key) => values.delete(key),
    transaction: (work) => work(storage),
    sync: async () => undefined,
  };
  return durableObjectStore(storage);
}

// By the real date, the saved copies would have expired.
const clock = { ...systemPlatform(), wallNow: () => Date.parse('2026-01-02') };
const onDamage = (cause: unknown) => expect.unreachable(String(cause));

describe.each([
  ['files', restoreFiles],
  ['a Durable Object', restoreDurableObject],
])('what 0.1 stored in %s', (_medium, restore) => {
  it.each(['devices', 'quorum'] as const)('restores the state and the epoch (%s)', async (mode) => {
    const { items, epoch } = await addItems(await joinAlone(mode, await restore(mode)), 'jam');
    expect(items).toEqual(['milk', 'tea', 'jam']);
    expect(epoch).toBeGreaterThan(1);
  });

  it('lists the saved copies, so that they can be deleted', async () => {
    const store = await restore('devices');
    const key = 'copies\n0.xFLVMLJ4WARhd4bv';
    expect(await store.journal(key).read()).not.toEqual([]);
    await new CopiesIndex({ open: (name) => store.journal(name), clock }, onDamage).forgetAll([]);
    expect(await store.journal(key).read()).toEqual([]);
  });

  it('keeps the mark of a fence', async () => {
    const fence = storeFence({ store: await restore('fence') });
    expect(await fence.highestEpoch()).toBe(7);
    await fence.open({ cluster: 'shop', epoch: 7, holder: 'a' });
  });
});

it("restores a voter's journal that 0.1 compacted", async () => {
  const node = await joinAlone('quorum', await restoreFiles('compacted'));
  expect((await addItems(node, 'jam')).items).toEqual(['milk', 'tea', 'jam']);
});

it('reads saved copies that 0.1 compacted in parts', async () => {
  const store = memoryStore();
  for (const entry of samples<string>('0.1/compacted-copies'))
    await store.journal('k').append(entry);
  const journal = new CopiesJournal({ open: (key) => store.journal(key), clock }, 'k', onDamage);
  await journal.read();
  expect(journal.usableCopies('new')).toMatchObject([
    { saved: { snapshot: { value: ['milk', 'tea'] } } },
  ]);
});
