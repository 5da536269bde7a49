import { DoyenError } from '../../base/error.ts';
import { describeThrown } from '../../base/thrown.ts';
import { TIMED_OUT, within } from '../../base/within.ts';
import { retry } from '../../node/retry.ts';
import { isSameRecord, MAX_STORE_MS } from '../../store/record.ts';
import type { Store } from '../../store/store.ts';
import type { Driver } from './driver.ts';

/**
 * A node's record in the application's store, which holds its vote or its epoch. Reads and writes
 * are retried until they succeed (E22). Callers run one at a time.
 */
export class StoredRecord {
  readonly #store: Store;
  readonly #key: string;
  readonly #driver: Driver;
  /** Aborts when the node has ended, which stops reads and retries. */
  readonly #closing = new AbortController();
  /** Aborts when the node stops waiting for its last write. */
  readonly #closed = new AbortController();
  /** The last value that was read or successfully written. */
  #previous: Uint8Array | null = null;
  /**
   * Whether a write of this node's previous run could still land. It cannot once the record has
   * changed, because it expects the old value.
   */
  #isInherited = true;

  constructor(parts: { readonly store: Store; readonly key: string; readonly driver: Driver }) {
    this.#store = parts.store;
    this.#key = parts.key;
    this.#driver = parts.driver;
  }

  /**
   * Reads the record. `onOutage` is called if that has to be retried.
   * @throws DoyenError `storage-corrupt` or `outdated-version`, or anything after `close()`.
   */
  async read(onOutage: () => void): Promise<Uint8Array | null> {
    this.#previous = await this.#retry(() => this.#read(), onOutage);
    return this.#previous;
  }

  /**
   * Durably replaces the last value read or written. Returns `false` instead if the previous run of
   * this node has replaced it first, in which case the caller starts over with `read()`.
   * @throws like `read()`, and DoyenError `storage-conflict` if there is a second writer.
   */
  async write(bytes: Uint8Array, onOutage: () => void): Promise<boolean> {
    let attempts = 0;
    const attempt = () => (attempts++ === 0 ? this.#swap(bytes) : this.#swapAgain(bytes));
    const isWritten = await this.#retry(attempt, onOutage);
    if (!isWritten && !this.#isInherited) {
      throw new DoyenError(
        'storage-conflict',
        'Another writer has changed the stored record. Run only one node per id and store.',
      );
    }

    this.#isInherited &&= isWritten && isSameRecord(this.#previous, bytes);
    if (isWritten) this.#previous = bytes;
    return isWritten;
  }

  /** Runs `work`, which uses this record, and fails the node if that is unusable (E22b, E23). */
  async use(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      if (this.#closing.signal.aborted) return;
      const code = codeOf(error);
      if (!isUnreadable(code) && code !== 'storage-conflict') throw error;
      const message = `This node cannot use its store. ${describeThrown(error)}`;
      this.#driver.fault(code, message, error);
      this.#driver.input((machine) => machine.fail({ code, message }));
    }
  }

  /**
   * Ends all retries, and gives the caller's remaining `writes` a limited time to finish (E22c).
   */
  async close(writes: Promise<void>): Promise<void> {
    this.#closing.abort();
    await within(MAX_LAST_WRITE_MS, writes, { clock: this.#driver.platform });
    this.#closed.abort();
  }

  async #read(): Promise<Uint8Array | null> {
    const bytes = await this.#awaitStore(() => this.#store.read(this.#key), this.#closing.signal);
    if (bytes === null || bytes instanceof Uint8Array) return bytes;
    throw new DoyenError('storage-corrupt', 'store.read() must return a Uint8Array or null.');
  }

  /** Returns `false` if the store holds something other than `expected`. */
  async #swap(bytes: Uint8Array, expected = this.#previous): Promise<boolean> {
    try {
      await this.#awaitStore(
        () => this.#store.write(this.#key, bytes, expected),
        this.#closed.signal,
      );
      return true;
    } catch (error) {
      if (codeOf(error) === 'storage-conflict') return false;
      throw error;
    }
  }

  /**
   * A failed write leaves either value in the store, so only a third one proves a second writer
   * (E22a). Finding `bytes` there is not enough: after a failed `fsync`, a read can return data
   * that is not on disk (Q1e).
   */
  async #swapAgain(bytes: Uint8Array): Promise<boolean> {
    const found = await this.#read();
    if (!isSameRecord(found, bytes) && !isSameRecord(found, this.#previous)) return false;
    if (await this.#swap(bytes, found)) return true;
    // An attempt that timed out may have landed since the read. The next read settles it.
    throw new DoyenError('storage-failed', 'The record changed while it was being rewritten.');
  }

  #retry<T>(attempt: () => Promise<T>, onOutage: () => void): Promise<T> {
    return retry(attempt, {
      platform: this.#driver.platform,
      signal: this.#closing.signal,
      isFinal: (error) => isUnreadable(codeOf(error)),
      onOutage: (error) => {
        onOutage();
        const message = `The store failed, and is retried until it works: ${describeThrown(error)}`;
        this.#driver.fault('storage-failed', message, error);
      },
    });
  }

  async #awaitStore<T>(operation: () => Promise<T>, signal: AbortSignal): Promise<T> {
    signal.throwIfAborted();
    const result = await within(MAX_STORE_MS, operation(), {
      clock: this.#driver.platform,
      signal,
    });
    if (result !== TIMED_OUT) return result;
    throw new DoyenError('storage-failed', `The store timed out after ${MAX_STORE_MS} ms.`);
  }
}

const codeOf = (error: unknown) => (error instanceof DoyenError ? error.code : null);
const isUnreadable = (code: unknown) => code === 'storage-corrupt' || code === 'outdated-version';

// A supervisor typically kills a process 10 s after asking it to stop.
const MAX_LAST_WRITE_MS = 5000;
