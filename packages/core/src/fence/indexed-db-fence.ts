import { DoyenError } from '../base/error.ts';
import { checkToken, type FencingToken } from '../base/token.ts';
import { checkRequired, NAME, type Rule, type Rules, withMethods } from '../base/validation.ts';
import type { FunctionFence } from './fence.ts';
import { checkEffect, type FenceOptions, raiseMark, storedMark } from './mark.ts';

/** Options for {@link indexedDbFence}. */
export interface IndexedDbFenceOptions extends FenceOptions {
  /** An open database that was upgraded with {@link createFenceStore}. */
  readonly database: IDBDatabase;
  /** The object stores that effects use. */
  readonly stores: readonly string[];
  /** The resource name. Each resource has its own high-water mark. @defaultValue `'fence'` */
  readonly resource?: string;
}

/**
 * Creates the object store in which {@link indexedDbFence} keeps its high-water marks.
 *
 * @param database - A database that is being upgraded.
 * @throws DOMException if called outside `upgradeneeded`, or if the store already exists.
 * @example
 * request.onupgradeneeded = () => createFenceStore(request.result);
 */
export function createFenceStore(database: IDBDatabase): void {
  database.createObjectStore(MARKS);
}

/**
 * Creates a fence for IndexedDB data, shared by all tabs of an origin.
 *
 * An effect receives the same strict-durability read-write transaction that checks the token. It
 * may only await requests on that transaction. `admit()` resolves after the commit. If the effect
 * throws, the transaction is rolled back.
 *
 * A tab that hangs during `admit()` keeps its transaction open. Until it resumes or closes, other
 * tabs wait for every fence in that database and for `stores`, even after a failover.
 *
 * The connection belongs to the caller. Once it is closed, every call rejects with
 * `storage-failed`, so open the database again and create a new fence.
 *
 * @param options - The database and the object stores that effects use.
 * @returns A fence whose effects are functions of a transaction.
 * @throws TypeError or RangeError if an option is invalid or {@link createFenceStore} was never
 * called.
 * @example
 * const fence = indexedDbFence({ database, stores: ['orders'] });
 * await fence.admit(term.token, (tx) => tx.objectStore('orders').put(order, order.id));
 */
export function indexedDbFence(options: IndexedDbFenceOptions): FunctionFence<IDBTransaction> {
  checkRequired(RULES, options, ['database', 'stores'], 'indexedDbFence()');
  const { database, resource = 'fence' } = options;
  if (!database.objectStoreNames.contains(MARKS)) {
    throw new TypeError(
      'indexedDbFence(): database has no fence store. Call createFenceStore() in its upgradeneeded handler.',
    );
  }
  return new IndexedDbFence({ ...options, resource });
}

class IndexedDbFence implements FunctionFence<IDBTransaction> {
  readonly #options: IndexedDbFenceOptions & { readonly resource: string };

  constructor(options: IndexedDbFenceOptions & { readonly resource: string }) {
    this.#options = options;
  }

  /** Without a tag, Vue would wrap this in a proxy, which cannot reach private fields. */
  get [Symbol.toStringTag](): string {
    return 'Fence';
  }

  async open(token: FencingToken): Promise<void> {
    await this.admit(token, () => undefined);
  }

  async admit<Result>(
    token: FencingToken,
    effect: (transaction: IDBTransaction) => Result | PromiseLike<Result>,
  ): Promise<Result> {
    const checked = checkToken(token);
    checkEffect(effect);

    const { resource, cluster } = this.#options;
    const transaction = this.#transaction('readwrite');
    const marks = transaction.objectStore(MARKS);
    return inTransaction(transaction, async () => {
      const stored = await settled(marks.get(resource));
      const mark = stored === undefined ? null : storedMark(stored);
      marks.put(raiseMark({ mark, token: checked, cluster }), resource);
      return effect(transaction);
    });
  }

  async highestEpoch(): Promise<number> {
    const transaction = this.#transaction('readonly');
    const stored = await settled(transaction.objectStore(MARKS).get(this.#options.resource));
    return stored === undefined ? 0 : storedMark(stored).epoch;
  }

  #transaction(mode: 'readonly' | 'readwrite'): IDBTransaction {
    const { database, stores } = this.#options;
    try {
      return mode === 'readonly'
        ? database.transaction(MARKS, mode)
        : database.transaction([MARKS, ...stores], mode, { durability: 'strict' });
    } catch (cause) {
      const message = `could not start a transaction on ${[MARKS, ...stores].join(', ')}; nothing changed`;
      throw new DoyenError('storage-failed', message, { cause });
    }
  }
}

/** Returns the result of `work` after the commit, or aborts the transaction if `work` fails. */
async function inTransaction<Result>(
  transaction: IDBTransaction,
  work: () => Promise<Result>,
): Promise<Result> {
  const ended = new Promise<void>((resolve, reject) => {
    transaction.oncomplete = () => resolve();
    transaction.onabort = () => {
      const message = 'the transaction was aborted; nothing changed';
      reject(new DoyenError('storage-failed', message, { cause: transaction.error }));
    };
  });

  const working = work();
  let failure: { readonly reason: unknown } | undefined;
  working.catch((reason: unknown) => {
    failure = { reason };
    abort(transaction);
  });

  try {
    await ended;
  } catch (aborted) {
    // The effect's own error is more useful than the abort it caused.
    throw failure ? failure.reason : aborted;
  }
  return working;
}

/** Promisifies a request. Continuations run while its transaction is still active. */
function settled<Value>(request: IDBRequest<Value>): Promise<Value> {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => {
      const message = 'could not read the high-water mark; nothing changed';
      reject(new DoyenError('storage-failed', message, { cause: request.error }));
    };
  });
}

function abort(transaction: IDBTransaction): void {
  try {
    transaction.abort();
  } catch (error) {
    // The transaction already ended: a failed request aborted it, or it committed early.
    if (!(error instanceof DOMException) || error.name !== 'InvalidStateError') throw error;
  }
}

const MARKS = 'doyen-fence';

const STORES: Rule = {
  expected: 'an array of the names of object stores',
  isMet: (stores) => Array.isArray(stores) && stores.every((name) => typeof name === 'string'),
};

const RULES: Rules<IndexedDbFenceOptions> = {
  cluster: NAME,
  database: /* @__PURE__ */ withMethods('transaction'),
  stores: STORES,
  resource: NAME,
};
