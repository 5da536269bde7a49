import { isSameRecord, MAX_RECORD_BYTES } from '../../store/record.ts';
import type { Store } from '../../store/store.ts';
import { type ContractSuite, check, equal, globalSuite } from './contract-suite.ts';

/** Options for {@link storeContract}. */
export interface StoreContractOptions<B extends StoreHarness> {
  /**
   * The test runner's `describe` and `it`.
   * @defaultValue the global `describe` and `it`
   */
  readonly suite?: ContractSuite;
  /** Creates a harness with empty storage before each test. */
  setup(): B | Promise<B>;
  /** Called after each test. */
  teardown?(harness: B): void | Promise<void>;
  readonly capabilities?: StoreCapabilities;
}

/** Creates the stores for one test. */
export interface StoreHarness {
  /** Opens a store as a new process would. All stores from one harness share their data. */
  open(): Store | Promise<Store>;
}

/** Adapts the contract to a particular store. */
export interface StoreCapabilities {
  /** `false` if the store ignores keys and holds a single record. @defaultValue true */
  readonly hasKeys?: boolean;
  /** How long a test may take, in milliseconds. @defaultValue 20000 */
  readonly timeoutMs?: number;
}

/**
 * Registers the conformance tests for a store. Works with any runner that has `describe` and `it`.
 * The tests cannot verify that records survive a power failure.
 *
 * @param options - How to set up the store, and what it supports.
 * @throws TypeError if `suite` is omitted and there are no global `describe` and `it`.
 * @example
 * storeContract({
 *   suite: { describe, it },
 *   setup: () => {
 *     const table = crypto.randomUUID();
 *     return { open: () => myStore(table) };
 *   },
 * });
 */
export function storeContract<B extends StoreHarness>(options: StoreContractOptions<B>): void {
  const { describe, it } = options.suite ?? globalSuite('storeContract');
  const { hasKeys = true, timeoutMs = 20_000 } = options.capabilities ?? {};
  const rule = (title: string, body: (harness: B) => Promise<void>) => {
    it(title, () => withHarness(options, body), timeoutMs);
  };

  describe('store contract', () => {
    recordTests(rule);
    exchangeTests(rule);
    competitionTests(rule);
    copyTests(rule);
    boundTests(rule);
    if (hasKeys) keyTests(rule);
  });
}

type Test = (title: string, body: (harness: StoreHarness) => Promise<void>) => void;

function recordTests(it: Test): void {
  it('reads null before the first write', async (harness) => {
    const store = await harness.open();
    await assertRecord(store, null);
    await assertRecord(store, null);
  });

  it('reads back the exact bytes written, at any length', async (harness) => {
    const store = await harness.open();
    let previous: Uint8Array | null = null;
    for (const length of [256, 1, 4096, 2, MAX_RECORD_BYTES, 255]) {
      const next = Uint8Array.from({ length }, (_, index) => (index * 7 + length) & 255);
      await store.write(KEY, next, previous);
      await assertRecord(store, next);
      previous = next;
    }
  });

  it('keeps a record across reopening and can then replace it', async (harness) => {
    await (await harness.open()).write(KEY, record(1), null);
    const again = await harness.open();
    await assertRecord(again, record(1));
    await again.write(KEY, record(2), record(1));
    await assertRecord(await harness.open(), record(2));
  });
}

function exchangeTests(it: Test): void {
  it('rejects a first write if a record already exists', async (harness) => {
    const store = await harness.open();
    await store.write(KEY, record(1), null);
    await rejects(store.write(KEY, record(2), null), 'storage-conflict');
    await rejects((await harness.open()).write(KEY, record(2), null), 'storage-conflict');
    await assertRecord(store, record(1));
  });

  it('rejects a write that expects a record if none exists', async (harness) => {
    const store = await harness.open();
    await rejects(store.write(KEY, record(2), record(1)), 'storage-conflict');
    await assertRecord(store, null);
  });

  it('rejects a write that expects a different record, and keeps the stored one', async (harness) => {
    const store = await harness.open();
    const stored = Uint8Array.of(1, 2, 3);
    await store.write(KEY, stored, null);
    for (const other of [[1, 2], [1, 2, 3, 0], [1, 2, 4], [0, 2, 3], [3]]) {
      await rejects(store.write(KEY, record(9), Uint8Array.from(other)), 'storage-conflict');
      await assertRecord(store, stored);
    }
    await assertRecord(await harness.open(), stored);
  });

  it('accepts a write after a rejected one', async (harness) => {
    const store = await harness.open();
    await store.write(KEY, record(1), null);
    await rejects(store.write(KEY, record(2), record(3)), 'storage-conflict');
    await store.write(KEY, record(2), record(1));
    await assertRecord(store, record(2));
  });

  it('a record may be replaced by the same bytes', async (harness) => {
    const store = await harness.open();
    await store.write(KEY, record(1), null);
    await store.write(KEY, record(1), record(1));
    await assertRecord(store, record(1));
  });
}

function competitionTests(it: Test): void {
  it('accepts exactly one of two concurrent writers and reports a conflict to the other', async (harness) => {
    const [one, two] = [await harness.open(), await harness.open()];
    let previous: Uint8Array | null = null;
    for (let round = 0; round < ROUNDS; round += 1) {
      const bids = [record(round, 1), record(round, 2)] as const;
      const results = await Promise.allSettled([
        one.write(KEY, bids[0], previous),
        two.write(KEY, bids[1], previous),
      ]);

      const winners = bids.filter((_, index) => results[index]?.status === 'fulfilled');
      equal(winners.length, 1, `winners of round ${round}`);
      const lost = results.find((result) => result.status === 'rejected');
      equal(codeOf(lost?.reason), 'storage-conflict', 'error code of the losing write');

      previous = winners[0] as Uint8Array;
      await assertRecord(one, previous);
      await assertRecord(two, previous);
    }
  });

  it('applies overlapping writes in call order', async (harness) => {
    const store = await harness.open();
    const records = [1, 2, 3, 4, 5].map((number) => record(number));
    await Promise.all(
      records.map((next, index) => store.write(KEY, next, records[index - 1] ?? null)),
    );
    await assertRecord(store, record(5));
  });

  it('never returns a partial record during a write', async (harness) => {
    const [writer, reader] = [await harness.open(), await harness.open()];
    const [ones, twos] = [1, 2].map((byte) => new Uint8Array(MAX_RECORD_BYTES).fill(byte));
    let previous: Uint8Array | null = null;

    let isWriting = true;
    const reading = (async () => {
      while (isWriting) {
        const found = await reader.read(KEY);
        const [first] = found ?? [];
        check(
          found === null || found.length === MAX_RECORD_BYTES,
          'read() returned a partial record',
        );
        check(
          found?.every((byte) => byte === first) ?? true,
          'read() returned a mix of two records',
        );
      }
    })();

    try {
      for (let round = 0; round < ROUNDS; round += 1) {
        const next = (round % 2 ? ones : twos) as Uint8Array;
        await writer.write(KEY, next, previous);
        previous = next;
      }
    } finally {
      isWriting = false;
      await reading;
    }
  });
}

function copyTests(it: Test): void {
  it('is unaffected by mutating the arguments of write()', async (harness) => {
    const store = await harness.open();
    const [first, second] = [record(1), record(2)];
    const writing = store.write(KEY, first, null);
    first.fill(0);
    await writing;
    await assertRecord(store, record(1));

    const expected = record(1);
    const replacing = store.write(KEY, second, expected);
    second.fill(0);
    expected.fill(0);
    await replacing;
    await assertRecord(store, record(2));
  });

  it('is unaffected by mutating the result of read()', async (harness) => {
    const store = await harness.open();
    await store.write(KEY, record(1), null);
    (await store.read(KEY))?.fill(0);
    await assertRecord(store, record(1));
    await store.write(KEY, record(2), record(1));
  });

  it('stores only the viewed part of a larger buffer', async (harness) => {
    const store = await harness.open();
    const buffer = Uint8Array.of(9, 1, 2, 3, 9);
    await store.write(KEY, buffer.subarray(1, 4), null);
    await assertRecord(store, Uint8Array.of(1, 2, 3));
    const found = await store.read(KEY);
    equal(found?.buffer.byteLength, 3, 'size of the buffer returned by read()');
    await store.write(KEY, record(2), buffer.subarray(1, 4));
  });

  it('copies arrays whose slice() shares memory, such as a Node Buffer', async (harness) => {
    const store = await harness.open();
    const bytes = Sharing.from(record(1));
    const writing = store.write(KEY, bytes, null);
    bytes.fill(0);
    await writing;
    await assertRecord(store, record(1));
  });
}

function boundTests(it: Test): void {
  it('rejects a record that is empty or larger than 64 KiB', async (harness) => {
    const store = await harness.open();
    for (const length of [0, MAX_RECORD_BYTES + 1]) {
      await rejects(store.write(KEY, new Uint8Array(length), null), 'RangeError');
    }
    await assertRecord(store, null);
    await store.write(KEY, record(1), null);
    await rejects(store.write(KEY, new Uint8Array(MAX_RECORD_BYTES + 1), record(1)), 'RangeError');
    await assertRecord(store, record(1));
  });

  it('rejects a record that is not a Uint8Array, and an undefined previous record', async (harness) => {
    const store = await harness.open();
    const nothing = undefined as unknown as null;
    await rejects(store.write(KEY, record(1), nothing), 'TypeError');
    for (const wrong of [null, 'text', [1, 2], new Uint8Array(8).buffer]) {
      await rejects(store.write(KEY, wrong as unknown as Uint8Array, null), 'TypeError');
    }
    await assertRecord(store, null);
  });

  it('requires a key to be a string of 1 to 1024 characters', async (harness) => {
    const store = await harness.open();
    for (const key of ['', 'k'.repeat(1025)]) {
      await rejects(store.read(key), 'RangeError');
      await rejects(store.write(key, record(1), null), 'RangeError');
    }
    await rejects(store.read(1 as unknown as string), 'TypeError');
    await store.write('k'.repeat(1024), record(1), null);
  });
}

function keyTests(it: Test): void {
  it('keeps a separate record for each key', async (harness) => {
    const store = await harness.open();
    const accents = ['\u00e9', 'e\u0301'];
    const keys = ['a', 'A', 'a ', 'b', 'a/b', '../a', '__proto__', '0', '00', '\u0000', ...accents];
    for (const [index, key] of keys.entries()) {
      equal(await store.read(key), null, `record ${JSON.stringify(key)} before it is written`);
      await store.write(key, record(index), null);
    }

    const again = await harness.open();
    for (const [index, key] of keys.entries()) await assertRecord(again, record(index), key);
    await rejects(store.write('a', record(99), record(1)), 'storage-conflict');
  });
}

async function withHarness<B extends StoreHarness>(
  options: StoreContractOptions<B>,
  body: (harness: B) => Promise<void>,
): Promise<void> {
  const harness = await options.setup();
  try {
    await body(harness);
  } finally {
    await options.teardown?.(harness);
  }
}

/** Returns a record that is unique to `numbers`. */
function record(...numbers: number[]): Uint8Array {
  return Uint8Array.of(7, ...numbers, 7);
}

async function assertRecord(store: Store, expected: Uint8Array | null, key = KEY): Promise<void> {
  const found = await store.read(key);
  const shown = JSON.stringify(key);
  check(isSameRecord(found, expected), `record ${shown}: expected ${expected}, got ${found}`);
}

/** Expects a rejection with a `DoyenError` of this code, or an error of this name. */
async function rejects(promise: Promise<unknown>, expected: string): Promise<void> {
  const outcome = await promise.then(
    () => 'success',
    (error: unknown) => codeOf(error),
  );
  equal(outcome, expected, 'outcome');
}

function codeOf(error: unknown): unknown {
  const { code, name } = error as { readonly code?: unknown; readonly name?: unknown };
  return code ?? name;
}

/** Slices like a Node `Buffer`. */
class Sharing extends Uint8Array<ArrayBuffer> {
  override slice(start?: number, end?: number): Uint8Array<ArrayBuffer> {
    return this.subarray(start, end);
  }
}

const KEY = 'contract';
/** Enough rounds to almost always catch a race that occurs one time in three. */
const ROUNDS = 20;
