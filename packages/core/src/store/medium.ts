import { DoyenError } from '../base/error.ts';
import { checkFormat } from '../base/stored-format.ts';
import { isBytes, isRecord, MAX_RECORD_BYTES } from './record.ts';
import type { Store } from './store.ts';

/** A storage backend. {@link storeOn} turns it into a {@link Store}. */
export interface Medium {
  /** Returns the unvalidated stored value, or `null` if there is none. */
  read(key: string): Promise<unknown>;
  /** Atomically replaces `previous` with `next`. Returns `false` if another value is stored. */
  replace(key: string, next: Uint8Array, previous: Uint8Array | null): Promise<boolean>;
}

/** Wraps a backend so that records are validated and copied, and operations are serialized. */
export function storeOn(medium: Medium): Store {
  return new MediumStore(medium);
}

class MediumStore implements Store {
  readonly #medium: Medium;
  #last: Promise<unknown> = Promise.resolve();
  #waitingCount = 0;

  constructor(medium: Medium) {
    this.#medium = medium;
  }

  /** Without a tag, Vue would wrap this in a proxy, which cannot reach private fields. */
  get [Symbol.toStringTag](): string {
    return 'Store';
  }

  async read(key: string): Promise<Uint8Array | null> {
    checkKey(key);
    const found = await this.#enqueue(`${named(key)} cannot be read`, () => this.#medium.read(key));
    if (found === null) return null;
    if (isRecord(found)) return copyOf(found);

    checkFormat(found, named(key));
    const expected = `1 to ${MAX_RECORD_BYTES} bytes`;
    throw new DoyenError(
      'storage-corrupt',
      `${named(key)} must be ${expected}, got ${sizeOf(found)}; it was left untouched.`,
    );
  }

  async write(key: string, next: Uint8Array, previous: Uint8Array | null): Promise<void> {
    checkKey(key);
    checkRecord('next', next);
    if (previous !== null) checkRecord('previous', previous);

    // Copy before the first await, so that the caller can reuse its buffers immediately.
    const [put, expected] = [copyOf(next), previous && copyOf(previous)];
    const failure = `${named(key)} cannot be written, and may hold the old or the new bytes`;
    if (await this.#enqueue(failure, () => this.#medium.replace(key, put, expected))) return;
    throw new DoyenError(
      'storage-conflict',
      `${named(key)} was changed by another writer and was not overwritten. ` +
        'Give each node its own id or store.',
    );
  }

  /** Serializes operations, so that each one sees the previous write. */
  async #enqueue<T>(failure: string, act: () => Promise<T>): Promise<T> {
    if (this.#waitingCount >= MAX_WAITING) {
      throw new DoyenError(
        'storage-failed',
        `At most ${MAX_WAITING} reads and writes may wait for a store; nothing was changed.`,
      );
    }

    this.#waitingCount += 1;
    const turn = this.#last.then(act).finally(() => {
      this.#waitingCount -= 1;
    });

    // The caller gets the failure below, which must not fail the next operation too.
    this.#last = turn.catch(() => undefined);
    return turn.catch((cause: unknown) => {
      if (cause instanceof DoyenError) throw cause;
      throw new DoyenError('storage-failed', `${failure}: ${String(cause)}`, { cause });
    });
  }
}

/** Avoids `slice()`, which does not copy a Node `Buffer`. */
function copyOf(bytes: Uint8Array): Uint8Array {
  return new Uint8Array(bytes);
}

export function checkKey(key: string): void {
  if (typeof key !== 'string') throw new TypeError(`key must be a string, got ${typeof key}`);
  if (key.length > 0 && key.length <= MAX_KEY_LENGTH) return;
  throw new RangeError(`key must be 1 to ${MAX_KEY_LENGTH} characters long, got ${key.length}`);
}

function checkRecord(name: string, bytes: Uint8Array): void {
  const expected = `${name} must be a Uint8Array of 1 to ${MAX_RECORD_BYTES} bytes`;
  if (!isBytes(bytes)) throw new TypeError(`${expected}, got ${sizeOf(bytes)}`);
  if (!isRecord(bytes)) throw new RangeError(`${expected}, got ${sizeOf(bytes)}`);
}

function sizeOf(value: unknown): string {
  return isBytes(value) ? `${value.length}` : `a value of type ${typeof value}`;
}

function named(key: string): string {
  return `The record ${JSON.stringify(key.slice(0, 64))}`;
}

/** Well above Doyen's longest key, which contains two 128-byte names. */
const MAX_KEY_LENGTH = 1024;
/** A voter awaits each write, so a longer queue indicates a runaway loop. */
const MAX_WAITING = 64;
