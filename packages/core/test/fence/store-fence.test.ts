import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { FlakyStore } from '../../../../test-support/flaky-store.ts';
import { storeFence } from '../../src/fence/index.ts';
import { DoyenError } from '../../src/index.ts';
import { memoryStore, type Store } from '../../src/store/index.ts';
import {
  type FenceClient,
  type FenceHarness,
  fenceContract,
} from '../../src/testing/contracts/fence-contract.ts';
import { listClient } from './list-client.ts';
import { token } from './token.ts';

describe('X3: storeFence', () => {
  fenceContract({ suite: { describe, it }, setup: () => new Processes() });

  it('X1: does not run the effect if the high-water mark cannot be stored', async () => {
    const store = new FailingStore();
    const fence = storeFence({ store });
    await fence.open(token(1));
    for (const failure of ['before', 'after'] as const) {
      store.failure = failure;
      let isDone = false;
      const effect = fence.admit(token(2), () => {
        isDone = true;
      });
      await expect(effect).rejects.toMatchObject({ code: 'storage-failed' });
      expect(isDone).toBe(false);
    }
    // The second attempt failed after storing the high-water mark.
    expect(await fence.highestEpoch()).toBe(2);
    await expect(fence.open(token(1))).rejects.toMatchObject({ code: 'fenced', highestEpoch: 2 });
  });

  it('X1a: a mark that is readable but not durable is written again before an effect', async () => {
    const store = new FlakyStore();
    store.failure = 'unsynced';
    const fence = storeFence({ store });
    await expect(fence.open(token(2))).rejects.toThrow('EIO');
    await expect(fence.open(token(2))).rejects.toThrow('EIO');
    store.failure = null;
    await storeFence({ store }).open(token(2));
    store.losePower();
    expect(await fence.highestEpoch()).toBe(2);
  });

  it('X1: recovers after reads that never settle', async () => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const store = memoryStore();
    let lostCount = 2;
    const read = (key: string) =>
      lostCount-- > 0 ? new Promise<never>(() => undefined) : store.read(key);
    const fence = storeFence({ store: { read, write: store.write.bind(store) } });
    const lost = Promise.allSettled([fence.open(token(1)), fence.highestEpoch()]);
    await vi.advanceTimersByTimeAsync(10_000);
    const failed = { reason: { code: 'storage-failed' } };
    expect(await lost).toMatchObject([failed, failed]);
    await fence.open(token(1));
    expect(await fence.highestEpoch()).toBe(1);
  });

  it('X1: a corrupt high-water mark rejects all tokens and is not overwritten', async () => {
    for (const text of ['', '{', '7', '{"cluster":"c","epoch":"7","holder":"x"}']) {
      const store = memoryStore();
      const bytes = new TextEncoder().encode(`${text} `);
      await store.write('fence', bytes, null);
      const fence = storeFence({ store });
      await expect(fence.open(token(9))).rejects.toMatchObject({ code: 'storage-corrupt' });
      await expect(fence.highestEpoch()).rejects.toMatchObject({ code: 'storage-corrupt' });
      expect(await store.read('fence')).toEqual(bytes);
    }
  });

  it('X2: open() repairs a high-water mark restored from a backup', async () => {
    const store = memoryStore();
    await storeFence({ store }).open(token(10));
    const fence = storeFence({ store });
    await fence.open(token(34, 'y'));
    for (const epoch of [11, 33]) {
      await expect(fence.open(token(epoch))).rejects.toMatchObject({
        verdict: 'stale',
        highestEpoch: 34,
      });
    }
  });

  it('X1: immediately enforces a high-water mark raised by another fence on the same record', async () => {
    const store = memoryStore();
    const [one, two] = [storeFence({ store }), storeFence({ store })];
    await one.open(token(1));
    await two.open(token(5, 'y'));
    const late = { isDone: false };
    const effect = one.admit(token(1), () => {
      late.isDone = true;
    });
    await expect(effect).rejects.toMatchObject({ code: 'fenced', highestEpoch: 5 });
    expect(late.isDone).toBe(false);
    expect(await one.highestEpoch()).toBe(5);
  });

  it('X1: two fences raising the high-water mark concurrently do not overwrite each other', async () => {
    const store = memoryStore();
    const opened = [5, 3].map((epoch) => storeFence({ store }).open(token(epoch)));
    await expect(opened[0]).resolves.toBeUndefined();
    await expect(opened[1]).rejects.toMatchObject({ code: 'storage-conflict' });
    expect(await storeFence({ store }).highestEpoch()).toBe(5);
  });

  it('X1: concurrent highestEpoch() calls share store reads', async () => {
    const store = memoryStore();
    let count = 0;
    const read = (key: string) => {
      count += 1;
      return store.read(key);
    };
    const fence = storeFence({ store: { read, write: store.write.bind(store) } });
    const asked = Array.from({ length: 1000 }, () => fence.highestEpoch());
    await fence.open(token(7));
    const after = fence.highestEpoch();
    expect(new Set(await Promise.all(asked)).size).toBeLessThanOrEqual(2);
    expect(await after).toBe(7);
    expect(count).toBeLessThanOrEqual(4);
  });

  it('X1: highestEpoch() recovers after a failed read', async () => {
    const store = memoryStore();
    let failures = 1;
    const read = (key: string) =>
      failures-- > 0 ? Promise.reject(new Error('once')) : store.read(key);
    const fence = storeFence({ store: { read, write: store.write.bind(store) } });
    const asked = await Promise.allSettled([fence.highestEpoch(), fence.highestEpoch()]);
    expect(asked.map(({ status }) => status)).toContain('rejected');
    expect(await fence.highestEpoch()).toBe(0);
  });

  it('keeps a separate high-water mark per key', async () => {
    const store = memoryStore();
    await storeFence({ store, key: 'a' }).open(token(5));
    expect(await storeFence({ store, key: 'b' }).highestEpoch()).toBe(0);
    expect(await storeFence({ store, key: 'a' }).highestEpoch()).toBe(5);
    expect(() => storeFence({ store, key: '' })).toThrow(/key must be 1 to 128 bytes/);
  });
});

/** Simulates a process that guards a list. A restart fails its in-flight operations. */
class Processes implements FenceHarness {
  readonly #texts: string[] = [];
  readonly #store = memoryStore();
  #process = this.#start();

  client(): FenceClient {
    return this.#process.client;
  }

  async effects(): Promise<readonly string[]> {
    return this.#texts;
  }

  async restart(): Promise<void> {
    this.#process.end();
    this.#process = this.#start();
  }

  #start() {
    let isRunning = true;
    const running = <Value>(value: Value): Value => {
      if (!isRunning) throw new Error('the process has ended');
      return value;
    };
    const store: Store = {
      read: async (key) => running(this.#store).read(key).then(running),
      write: async (...args) =>
        running(this.#store)
          .write(...args)
          .then(running),
    };
    const append = { push: (text: string) => running(this.#texts).push(text) };
    const client = listClient(storeFence({ store }), append);
    return {
      client,
      end: () => {
        isRunning = false;
      },
    };
  }
}

/** A store that can fail each write before or after applying it. */
class FailingStore implements Store {
  failure: 'before' | 'after' | undefined;
  readonly #store = memoryStore();

  read(key: string): Promise<Uint8Array | null> {
    return this.#store.read(key);
  }

  async write(key: string, next: Uint8Array, previous: Uint8Array | null): Promise<void> {
    if (this.failure !== 'before') await this.#store.write(key, next, previous);
    if (this.failure) throw new DoyenError('storage-failed', 'the disk is full');
  }
}
