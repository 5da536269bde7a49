import { DoyenError } from '../base/error.ts';
import { isBytes, isRecord, MAX_RECORD_BYTES } from './record.ts';
import type { Store } from './store.ts';

/** A place for records. {@link storeOn} makes a store of it, which checks what it reads and writes. */
export interface Medium {
  /** The stored value, of whatever type; `null` when there is none. */
  read(key: string): Promise<unknown>;
  /** Replaces `previous` by `next`, all or nothing; gives `false` when another value is stored. */
  replace(key: string, next: Uint8Array, previous: Uint8Array | null): Promise<boolean>;
}

/** A store that checks and copies all records, and does one read or write at a time. */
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

  async read(key: string): Promise<Uint8Array | null> {
    checkKey(key);
    const found = await this.#inTurn(`${named(key)} cannot be read`, () => this.#medium.read(key));
    if (found === null) return null;
    if (isRecord(found)) return copyOf(found);
    const expected = `1 to ${MAX_RECORD_BYTES} bytes`;
    throw new DoyenError(
      'storage-corrupt',
      `${named(key)} must be ${expected}, got ${sizeOf(found)}; it was left as it is.`,
    );
  }

  async write(key: string, next: Uint8Array, previous: Uint8Array | null): Promise<void> {
    checkKey(key);
    checkRecord('next', next);
    if (previous !== null) checkRecord('previous', previous);
    // Copied before anything is awaited: the caller's bytes are the caller's again at once.
    const [put, expected] = [copyOf(next), previous && copyOf(previous)];
    const failure = `${named(key)} cannot be written, and may hold the old or the new bytes`;
    if (await this.#inTurn(failure, () => this.#medium.replace(key, put, expected))) return;
    throw new DoyenError(
      'storage-conflict',
      `${named(key)} holds something else than was expected, so another node writes it too; ` +
        'nothing was overwritten.',
    );
  }

  /** Reads and writes run one after the other, so that each write sees the record that the last one left. */
  async #inTurn<T>(failure: string, act: () => Promise<T>): Promise<T> {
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
    this.#last = turn.catch(() => undefined);
    return turn.catch((cause: unknown) => {
      if (cause instanceof DoyenError) throw cause;
      throw new DoyenError('storage-failed', `${failure}: ${String(cause)}`, { cause });
    });
  }
}

/** Not `slice()`: that of a Node `Buffer` shares its memory. */
function copyOf(bytes: Uint8Array): Uint8Array {
  return new Uint8Array(bytes);
}

function checkKey(key: string): void {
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

/** Several times as long as the longest key of Doyen, which holds two names of 128 bytes. */
const MAX_KEY_LENGTH = 1024;
/** A voter waits for each write before the next; more than this is a loop that does not wait. */
const MAX_WAITING = 64;
