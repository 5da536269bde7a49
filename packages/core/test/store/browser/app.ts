// The script that runs in the test pages and their workers.
import { fileStore, indexedDbStore } from '@doyen/core/store';
import { storeContract } from '@doyen/core/testing';

const contract = new Map<string, () => Promise<void>>();
let databaseCount = 0;

storeContract({
  suite: {
    describe: (_title, body) => body(),
    it: (title, body) => contract.set(title, body),
  },
  setup: () => {
    databaseCount += 1;
    const name = `contract-${databaseCount}`;
    return { name, open: () => indexedDbStore({ name }) };
  },
  teardown: async ({ name }) => {
    indexedDB.deleteDatabase(name);
  },
});

/** Reads a record and returns its bytes or the error code. */
async function read(name?: string): Promise<number[] | null | string> {
  return settled(indexedDbStore(name === undefined ? {} : { name }).read('k'));
}

/** Writes a record and returns `null` or the error code. */
async function write(next: number[], previous: number[] | null, name?: string): Promise<unknown> {
  const store = indexedDbStore(name === undefined ? {} : { name });
  const expected = previous && Uint8Array.from(previous);
  return settled(store.write('k', Uint8Array.from(next), expected));
}

/**
 * Increments the stored counter `wins` times and returns the number of conflicts. The first attempt
 * assumes that there is no record, so all callers but one conflict at least once.
 */
async function count(wins: number): Promise<number> {
  const store = indexedDbStore();
  let losses = 0;
  let previous: Uint8Array | null = null;
  for (let won = 0; won < wins;) {
    const next: Uint8Array = Uint8Array.of((previous?.[0] ?? 0) + 1);
    const outcome = await settled(store.write('k', next, previous));
    if (outcome === null) {
      won += 1;
      previous = next;
    } else if (outcome === 'storage-conflict') {
      losses += 1;
      previous = await store.read('k');
    } else throw new Error(String(outcome));
  }
  return losses;
}

/** Returns a record of the maximum size that starts with `number`, and does not compress. */
function recordOf(number: number): Uint8Array {
  const view = new DataView(new ArrayBuffer(64 * 1024));
  for (let at = 0, word = number; at < view.byteLength; at += 4) {
    view.setUint32(at, word);
    word = Math.imul(word, 1_664_525) + 1_013_904_223;
  }
  return new Uint8Array(view.buffer);
}

/** Writes sequentially numbered records forever, reporting each number once it is stored. */
async function writeOn(said: (number: number) => void): Promise<never> {
  const store = indexedDbStore();
  let previous = await store.read('k');
  for (let number = 1; ; number += 1) {
    const next = recordOf(number);
    await store.write('k', next, previous);
    said(number);
    previous = next;
  }
}

async function settled(
  promise: Promise<Uint8Array | null> | Promise<void>,
): Promise<number[] | null | string> {
  return (promise as Promise<Uint8Array | null | undefined>).then(
    (bytes) => (bytes ? [...bytes] : null),
    (error: { readonly code?: string; readonly cause?: { readonly name?: string } }) =>
      [error.code, error.cause?.name].filter(Boolean).join(': '),
  );
}

/** Opens a database directly, as another application would. */
function openDatabase(name: string, version: number, stores: string[]): Promise<IDBDatabase> {
  return new Promise((resolve, reject) => {
    const request = indexedDB.open(name, version);
    request.onupgradeneeded = () => {
      for (const store of stores) request.result.createObjectStore(store);
    };
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
}

const app = {
  runContract: (title: string) => contract.get(title)?.() ?? Promise.reject(new Error(title)),
  read,
  write,
  count,
  writeOn,
  recordOf,
  openDatabase,
  readFile: () => settled(fileStore('record').read('k')),
};

/** The API that test pages expose as `app`. */
export type App = typeof app;

Object.assign(globalThis, { app });

// In a worker, each message calls the named `app` function and posts back its result.
if (typeof document === 'undefined') {
  addEventListener('message', async ({ data: [name, ...args] }: MessageEvent) => {
    const answer = await (app[name as keyof App] as (...args: unknown[]) => unknown)(...args);
    postMessage(answer);
  });
  postMessage('ready');
}
