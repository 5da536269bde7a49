import { serialize } from 'node:v8';
import { durableObjectStore, indexedDbStore, type Journal, memoryStore } from '@doyen/core/store';
import { journalContract } from '@doyen/core/testing';
import { describe, expect, it, vi } from 'vitest';
import { resultsOf } from '../integration/runtimes/results.ts';

describe('memoryStore().journal()', () => {
  journalContract({
    suite: { describe, it },
    setup: () => ({ open: memoryStore().journal }),
    capabilities: { isErasable: false },
  });

  it('rejects invalid arguments, and operations after close()', async () => {
    expect(() => memoryStore().journal('')).toThrow(RangeError);
    const journal = memoryStore().journal('k');
    await expect(journal.append(1 as never)).rejects.toThrow(TypeError);
    await expect(journal.compact('x'.repeat(2 ** 24 + 1))).rejects.toThrow(RangeError);
    journal.close();
    await expect(journal.read()).rejects.toMatchObject({ code: 'storage-failed' });
  });
});

describe('journalContract()', () => {
  type Defect = (journal: Journal, open: (key: string) => Journal, key: string) => Partial<Journal>;
  const compactsEverything: Defect = ({ read, compact }) => ({
    compact: (text) => read().then(() => compact(text)),
  });
  const hidesOthers: Defect = ({ append }) => ({
    append: (text) => append(text).then(() => [text]),
  });

  it.each<[string, Defect]>([
    ['each entry once', (_, open, key) => ({ read: () => open(key).read() })],
    ['in order', ({ read }) => ({ read: async () => (await read()).sort() })],
    ['any string', ({ append }) => ({ append: (text) => append(text.trim()) })],
    ['16 MiB', ({ append }) => ({ append: (text) => append(text.slice(0, 2 ** 21)) })],
    ['different keys', (_, open, key) => open(key.toLowerCase())],
    ['other handles', hidesOthers],
    ['concurrent appends', hidesOthers],
    ['up to the cursor', () => ({ compact: async () => undefined })],
    ['after the cursor', compactsEverything],
    ['only to handles', ({ append }) => ({ compact: async (text) => void (await append(text)) })],
    ['stale compaction', compactsEverything],
    ['deletes one', () => ({ delete: async () => undefined })],
    ['during delete()', () => ({ delete: async () => undefined })],
    ['deleted journal', () => ({})],
  ])('fails a journal that breaks "%s"', async (title, defect) => {
    const { journal: open } = memoryStore();
    const openDefective = (key: string): Journal => {
      const journal = open(key);
      return { ...journal, ...defect(journal, open, key) };
    };
    const results = await resultsOf((suite) =>
      journalContract({
        suite: { ...suite, it: (name, body) => name.includes(title) && suite.it(name, body) },
        setup: () => ({ open: openDefective, erase: async () => undefined }),
      }),
    );
    expect(results).toMatchObject([{ error: expect.stringContaining('expected') }]);
  });
});

describe('durableObjectStore().journal()', () => {
  function setUp() {
    const values = new Map<string, unknown>();
    const entries = {
      get: async (key: string) => values.get(key),
      put: async (key: string, value: unknown) => void values.set(key, value),
      delete: async (key: string) => values.delete(key),
    };
    const store = durableObjectStore({
      ...entries,
      transaction: (work) => work(entries),
      sync: async () => undefined,
    });
    return { values, store };
  }

  it('keeps values under 128 KiB, and frees them when compacting or deleting', async () => {
    const { values, store } = setUp();
    const journal = store.journal('k');
    await journal.append('€'.repeat(200_000));
    await journal.append('€'.repeat(200_000));
    for (const value of values.values()) expect(serialize(value).length).toBeLessThan(128 * 1024);
    await journal.compact('small');
    expect(values.size).toBe(2);
    await journal.append('€'.repeat(200_000));
    await store.journal('k').delete();
    expect(values.size).toBe(0);
  });

  it('R20: reports a missing chunk as corruption', async () => {
    const { values, store } = setUp();
    await store.journal('k').append('x'.repeat(200_000));
    values.delete('doyen-journal:k:1.1');
    const before = new Map(values);
    await expect(store.journal('k').append('a')).rejects.toMatchObject({ code: 'storage-corrupt' });
    expect(values).toEqual(before);
  });
});

describe('indexedDbStore().journal()', () => {
  it('is unsupported without IndexedDB', async () => {
    await expect(indexedDbStore().journal('k').read()).rejects.toMatchObject({
      code: 'unsupported',
    });
  });

  it('uses the given name and factory, and times out if opening hangs', async ({
    onTestFinished,
  }) => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const request = { result: { close: vi.fn() }, onsuccess: () => undefined };
    const open = vi.fn(() => request);
    const journal = indexedDbStore({ name: 'app', indexedDB: { open } as never }).journal('a\nb/c');
    const outcome = journal.read().catch((error: unknown) => error);
    await vi.advanceTimersByTimeAsync(10_000);
    expect(await outcome).toMatchObject({ code: 'storage-failed' });
    expect(open).toHaveBeenCalledWith('app/a/b%2Fc', 1);
    request.onsuccess();
    expect(request.result.close).toHaveBeenCalled();
  });
});
