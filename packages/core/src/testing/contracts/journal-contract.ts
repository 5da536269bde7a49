import type { Journal } from '../../base/journal.ts';
import { MAX_ENTRY_LENGTH } from '../../store/checked-journal.ts';
import { type ContractSuite, check, equal, globalSuite } from './contract-suite.ts';

/** Options for {@link journalContract}. */
export interface JournalContractOptions<H extends JournalHarness> {
  /**
   * The test runner's `describe` and `it`.
   * @defaultValue the global `describe` and `it`
   */
  readonly suite?: ContractSuite;
  /** Creates a harness with empty storage before each test. */
  setup(): H | Promise<H>;
  /** Called after each test, once its handles are closed. */
  teardown?(harness: H): void | Promise<void>;
  readonly capabilities?: JournalCapabilities;
}

/** Creates the journals for one test. */
export interface JournalHarness {
  /** Opens a new handle. All handles from one harness share their data. */
  open(key: string): Journal;
  /** Deletes every journal while handles are open. Required unless `isErasable` is `false`. */
  erase?(): Promise<void>;
}

/** Adapts the contract to a particular journal. */
export interface JournalCapabilities {
  /** `false` if only `delete()` can remove a journal that is in use. @defaultValue true */
  readonly isErasable?: boolean;
  /** How long a test may take, in milliseconds. @defaultValue 60000 */
  readonly timeoutMs?: number;
}

/**
 * Registers the conformance tests for a store's `journal()`. Works with any runner that has
 * `describe` and `it`. The tests cannot verify that entries survive a power failure.
 *
 * @param options - How to set up the journal, and what it supports.
 * @throws TypeError if `suite` is omitted and there are no global `describe` and `it`.
 * @example
 * journalContract({
 *   suite: { describe, it },
 *   setup: () => {
 *     const table = crypto.randomUUID();
 *     return { open: (key) => myStore(table).journal(key), erase: () => clearTable(table) };
 *   },
 * });
 */
export function journalContract<H extends JournalHarness>(
  options: JournalContractOptions<H>,
): void {
  const { describe, it } = options.suite ?? globalSuite('journalContract');
  const { isErasable = true, timeoutMs = 60_000 } = options.capabilities ?? {};
  const test: Test = (title, body) => it(title, () => withHarness(options, body), timeoutMs);

  describe('journal contract', () => {
    entryTests(test);
    sharingTests(test);
    compactionTests(test);
    deletionTests(test);
    if (isErasable) erasureTests(test);
  });
}

type Body = (open: (key?: string) => Journal, harness: JournalHarness) => Promise<void>;
type Test = (title: string, body: Body) => void;

function entryTests(it: Test): void {
  it('returns each entry once per handle', async (open) => {
    const journal = open();
    await returns(journal.read(), []);
    await returns(journal.append('a'), ['a']);
    await returns(journal.append('a'), ['a']);
    await returns(journal.read(), []);
  });

  it('keeps entries in order across reopening', async (open) => {
    const entries = Array.from({ length: 12 }, (_, index) => `${index}`);
    (await fill(open(), entries)).close();
    const reopened = open();
    await returns(reopened.read(), entries);
    await returns(reopened.read(), []);
  });

  it('preserves any string', async (open) => {
    const entries = ['', 'a\nb\r\n', '\0', '"\\', '\ufeffé', '\ud800', `a${'😀'.repeat(70_000)}`];
    await fill(open(), entries);
    await returns(open().read(), entries);
  });

  it('holds an entry and a snapshot of 16 MiB', async (open) => {
    const large = ''.padEnd(MAX_ENTRY_LENGTH, '0123456');
    const journal = await fill(open(), [large, 'a']);
    await returns(open().read(), [large, 'a']);
    await journal.compact(large);
    await returns(open().read(), [large]);
  });

  it('keeps journals with different keys apart', async (open) => {
    const keys = ['a', 'A', 'a\nb', 'a/b', 'a%2Fb', '../a', 'é'.repeat(200)];
    for (const key of keys) await open(key).append(key);
    for (const key of keys) await returns(open(key).read(), [key]);
  });
}

function sharingTests(it: Test): void {
  it('returns the entries of other handles before its own', async (open) => {
    const [one, two] = [open(), open()];
    await one.append('a');
    await returns(two.append('b'), ['a', 'b']);
    await returns(one.append('c'), ['b', 'c']);
    await returns(two.read(), ['c']);
  });

  it('puts concurrent appends in one order', async (open) => {
    const views = await Promise.all(
      ['a', 'b', 'c'].map(async (name) => {
        const journal = open();
        const seen: string[] = [];
        for (const entry of [`${name}1`, `${name}2`, `${name}3`]) {
          seen.push(...(await journal.append(entry)));
          equal(seen.at(-1), entry, 'last entry');
        }
        return seen;
      }),
    );

    const all = await open().read();
    equal(all.length, 9, 'number of entries');
    for (const seen of views) await returns(seen, all.slice(0, seen.length));
  });
}

function compactionTests(it: Test): void {
  it('replaces the entries up to the cursor with a snapshot', async (open) => {
    const journal = await fill(open(), ['a', 'b']);
    await journal.compact('a and b');
    await journal.compact('ab');
    await returns(journal.append('c'), ['c']);
    await returns(open().read(), ['ab', 'c']);
  });

  it('keeps the entries after the cursor when compacting', async (open) => {
    const journal = await fill(open(), ['a', 'b']);
    await open().append('c');
    await journal.compact('ab');
    await returns(journal.read(), ['c']);
    await returns(open().read(), ['ab', 'c']);
  });

  it('returns a snapshot only to handles that missed a replaced entry', async (open) => {
    const behind = await fill(open(), ['a']);
    const current = await fill(open(), ['b']);
    const journal = open();
    await journal.read();
    await journal.compact('ab');
    await returns(current.append('c'), ['c']);
    await returns(behind.read(), ['ab', 'c']);
  });

  it('ignores a stale compaction', async (open) => {
    const stale = await fill(open(), ['a']);
    await (await fill(open(), ['b'])).compact('ab');
    await stale.compact('stale');
    await open().compact('nothing');
    await returns(open().read(), ['ab']);
    await returns(stale.append('c'), ['ab', 'c']);
  });
}

function deletionTests(it: Test): void {
  it('deletes one journal, whether or not it exists', async (open) => {
    await open().delete();
    await (await fill(open(), ['a', 'b'])).compact('ab');
    await fill(open('other'), ['c']);
    await open().delete();
    await returns(open().read(), []);
    await returns(open().append('d'), ['d']);
    await returns(open('other').read(), ['c']);
  });

  it('fails every handle that was in use during delete()', async (open) => {
    const writer = await fill(open(), ['a']);
    const deleter = await fill(open(), ['b']);
    await deleter.delete();
    await fails(deleter.read());
    await fill(open(), ['x', 'y', 'z']);
    await fails(writer.append('c'));
    await returns(open().read(), ['x', 'y', 'z']);
  });
}

function erasureTests(it: Test): void {
  it('fails handles of a deleted journal, even after it is recreated', async (open, harness) => {
    const reader = await fill(open(), ['a']);
    const writer = await fill(open(), ['b']);
    const compactor = await fill(open(), ['c']);

    check(harness.erase !== undefined, 'Add erase() to the harness, or set isErasable to false.');
    await harness.erase?.();

    await fails(reader.read());
    await fill(open(), ['x', 'y', 'z']);
    await fails(writer.append('d'));
    await fails(compactor.compact('abc'));
    await returns(open().read(), ['x', 'y', 'z']);
  });
}

async function withHarness<H extends JournalHarness>(
  options: JournalContractOptions<H>,
  body: Body,
): Promise<void> {
  const harness = await options.setup();
  const handles: Journal[] = [];
  const open = (key = 'cluster\nnode\nstate'): Journal => {
    const journal = harness.open(key);
    handles.push(journal);
    return journal;
  };

  try {
    await body(open, harness);
  } finally {
    for (const journal of handles) journal.close();
    await options.teardown?.(harness);
  }
}

async function fill(journal: Journal, entries: readonly string[]): Promise<Journal> {
  for (const entry of entries) await journal.append(entry);
  return journal;
}

async function returns(result: string[] | Promise<string[]>, expected: string[]): Promise<void> {
  const actual = await result;
  check(
    actual.length === expected.length && actual.every((entry, index) => entry === expected[index]),
    `entries: expected ${preview(expected)}, got ${preview(actual)}`,
  );
}

function preview(entries: readonly string[]): string {
  return JSON.stringify(
    entries.map((entry) =>
      entry.length > 20 ? `${entry.slice(0, 20)}… (${entry.length})` : entry,
    ),
  );
}

async function fails(operation: Promise<unknown>): Promise<void> {
  const outcome = await operation.then(
    () => 'success',
    (error: unknown) => Object(error).code,
  );
  equal(outcome, 'storage-failed', 'outcome');
}
