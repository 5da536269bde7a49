import { DoyenError } from '../base/error.ts';
import { checkToken, type FencingToken } from '../base/token.ts';
import { checkRequired, NAME, type Rule, type Rules, withMethods } from '../base/validation.ts';
import type { FunctionFence } from './fence.ts';
import { checkEffect, type FenceOptions, raised, storedMark } from './mark.ts';

/** Options of `indexedDbFence()`. */
export interface IndexedDbFenceOptions extends FenceOptions {
  /** An open database, in which {@link createFenceStore} has made room for marks. */
  readonly database: IDBDatabase;
  /** The object stores that effects use. */
  readonly stores: readonly string[];
  /** Name of the guarded resource: each one of a database has its own mark. @defaultValue `'fence'` */
  readonly resource?: string;
}

/** Makes room for the marks of fences; to be called while the database is being upgraded. */
export function createFenceStore(database: IDBDatabase): void {
  database.createObjectStore(MARKS);
}

/**
 * A fence for data in IndexedDB, shared by all tabs of an origin. An effect gets the read-write
 * transaction that checks the token, over its own stores and the mark, with strict durability; it
 * may await the requests of this transaction, and nothing else. `admit` resolves once it is
 * complete; when the effect fails it is aborted, and nothing has changed.
 */
export function indexedDbFence(options: IndexedDbFenceOptions): FunctionFence<IDBTransaction> {
  checkRequired(RULES, options, ['database', 'stores'], 'indexedDbFence()');
  const { database, resource = 'fence' } = options;
  if (!database.objectStoreNames.contains(MARKS)) {
    throw new TypeError(
      'database must have been upgraded with createFenceStore(), has no such store',
    );
  }
  return new IndexedDbFence({ ...options, resource });
}

class IndexedDbFence implements FunctionFence<IDBTransaction> {
  readonly #options: IndexedDbFenceOptions & { readonly resource: string };

  constructor(options: IndexedDbFenceOptions & { readonly resource: string }) {
    this.#options = options;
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
      marks.put(raised({ mark, token: checked, cluster }), resource);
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
      const message = `the database gives no transaction on ${[MARKS, ...stores].join(', ')}; nothing changed`;
      throw new DoyenError('storage-failed', message, { cause });
    }
  }
}

/** What `work` gives, once the transaction is complete; aborts it when `work` fails. */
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
    // The effect's own error says more than that the transaction was aborted.
    throw failure ? failure.reason : aborted;
  }
  return working;
}

/** A promise that goes on while the transaction of the request is still active. */
function settled<Value>(request: IDBRequest<Value>): Promise<Value> {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => {
      const message = 'the database does not answer; nothing changed';
      reject(new DoyenError('storage-failed', message, { cause: request.error }));
    };
  });
}

function abort(transaction: IDBTransaction): void {
  try {
    transaction.abort();
  } catch (error) {
    // The transaction is over: a failed request has aborted it, or it was complete before the effect was.
    if (!(error instanceof DOMException) || error.name !== 'InvalidStateError') throw error;
  }
}

const MARKS = 'doyen-fence';

const STORES: Rule = [
  'stores',
  'an array of the names of object stores',
  (stores) => Array.isArray(stores) && stores.every((name) => typeof name === 'string'),
];

const RULES: Rules<IndexedDbFenceOptions> = {
  cluster: NAME,
  database: /* @__PURE__ */ withMethods('transaction'),
  stores: STORES,
  resource: NAME,
};
