import { DoyenError } from '../base/error.ts';
import { abortable } from '../base/promise.ts';
import type { StorageProblem } from '../machine/election/by-vote/voting.ts';
import type { Host } from '../platform/host.ts';
import type { Store } from '../store/store.ts';

/** Keeps one record in the application's store, one write after the other, each within its time. */
export class StoredRecord {
  readonly #store: Store;
  readonly #key: string;
  readonly #host: Pick<Host, 'timer'>;
  #previous: Uint8Array | null = null;

  constructor(parts: {
    readonly store: Store;
    readonly key: string;
    readonly host: Pick<Host, 'timer'>;
  }) {
    this.#store = parts.store;
    this.#key = parts.key;
    this.#host = parts.host;
  }

  /** What is stored. @throws when the store fails, or takes longer than 10 s. */
  async read(): Promise<Uint8Array | null> {
    const bytes = await this.#timed(this.#store.read(this.#key));
    if (bytes !== null && !(bytes instanceof Uint8Array)) {
      throw new DoyenError('storage-corrupt', 'store.read() must return a Uint8Array or null.');
    }
    this.#previous = bytes;
    return bytes;
  }

  /** Replaces what was read or written last. @throws as `read` does, and on a conflict. */
  async write(bytes: Uint8Array): Promise<void> {
    await this.#timed(this.#store.write(this.#key, bytes, this.#previous));
    this.#previous = bytes;
  }

  /** Rejects when the store answers too late: the other members have gone on by then. */
  #timed<T>(answer: Promise<T>): Promise<T> {
    const controller = new AbortController();
    const late = new DoyenError('storage-failed', `The store timed out after ${STORE_MS} ms.`);
    const cancel = this.#host.timer(() => controller.abort(late), STORE_MS);
    return abortable(answer, controller.signal).finally(cancel);
  }
}

/** The problem that the application learns of when a store throws `error`. */
export function problemOf(error: unknown): StorageProblem {
  const code = error instanceof DoyenError ? error.code : null;
  return code === 'storage-corrupt' || code === 'storage-conflict' ? code : 'storage-failed';
}

// A disk answers within a fraction of a second, and one that has to spin up first within some seconds.
const STORE_MS = 10_000;
