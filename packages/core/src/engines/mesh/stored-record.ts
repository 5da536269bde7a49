import { DoyenError } from '../../base/error.ts';
import { abortable } from '../../base/promise.ts';
import type { Host } from '../../platform/host.ts';
import type { Store } from '../../store/store.ts';
import type { StorageProblem } from './machine/election/by-vote/voting.ts';

/** One record in the application's store, with compare-and-swap writes and timeouts. */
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

  /** @throws if the store fails or takes over 10 s. */
  async read(): Promise<Uint8Array | null> {
    const bytes = await this.#timed(this.#store.read(this.#key));
    if (bytes !== null && !(bytes instanceof Uint8Array)) {
      throw new DoyenError('storage-corrupt', 'store.read() must return a Uint8Array or null.');
    }
    this.#previous = bytes;
    return bytes;
  }

  /** Replaces the last value read or written. Throws like `read()`, and on a conflict. */
  async write(bytes: Uint8Array): Promise<void> {
    await this.#timed(this.#store.write(this.#key, bytes, this.#previous));
    this.#previous = bytes;
  }

  #timed<T>(answer: Promise<T>): Promise<T> {
    const controller = new AbortController();
    const late = new DoyenError('storage-failed', `The store timed out after ${STORE_MS} ms.`);
    const cancel = this.#host.timer(() => controller.abort(late), STORE_MS);
    return abortable(answer, controller.signal).finally(cancel);
  }
}

/** Maps a store's error to a fault code. */
export function problemOf(error: unknown): StorageProblem {
  const code = error instanceof DoyenError ? error.code : null;
  return code === 'storage-corrupt' || code === 'storage-conflict' ? code : 'storage-failed';
}

// Long enough for a sleeping disk to spin up.
const STORE_MS = 10_000;
