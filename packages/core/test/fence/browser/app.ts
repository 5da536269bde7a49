// The script that runs in the test pages.
import { createFenceStore, type FencingToken, indexedDbFence } from '../../../src/fence/index.ts';
import { fenceContract } from '../../../src/testing/contracts/fence-contract.ts';

const contract = new Map<string, () => Promise<void>>();

fenceContract({
  suite: {
    describe: (_title, body) => body(),
    it: (title, body) => contract.set(title, body),
  },
  setup() {
    const name = crypto.randomUUID();
    const databases: IDBDatabase[] = [];
    const client = async () => {
      const database = await openDatabase(name);
      databases.push(database);
      return listClient(database);
    };
    return {
      client,
      effects: async () => textsOf(await openDatabase(name)),
      restart: async () => {
        for (const database of databases.splice(0)) database.close();
      },
    };
  },
});

/** Opens a database with a list store and a fence store. */
function openDatabase(name = 'resource'): Promise<IDBDatabase> {
  const request = indexedDB.open(name, 1);
  request.onupgradeneeded = () => {
    createFenceStore(request.result);
    request.result.createObjectStore('list', { autoIncrement: true });
  };
  return settled(request);
}

function listClient(database: IDBDatabase) {
  const fence = indexedDbFence({ database, stores: ['list'] });
  return {
    fence,
    append: (token: FencingToken, text: string) =>
      fence.admit(token, (transaction) => settled(transaction.objectStore('list').add(text))),
    appendAndFail: (token: FencingToken, text: string) =>
      fence.admit(token, async (transaction) => {
        await settled(transaction.objectStore('list').add(text));
        throw new Error('failed');
      }),
  };
}

function textsOf(database: IDBDatabase): Promise<string[]> {
  return settled(database.transaction('list').objectStore('list').getAll());
}

function settled<Value>(request: IDBRequest<Value>): Promise<Value> {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
}

/** Appends `text` and returns `admitted` or the reason for the rejection. */
async function append(token: FencingToken, text: string): Promise<string> {
  return outcomeOf(listClient(await openDatabase()).append(token, text));
}

async function outcomeOf(act: Promise<unknown>): Promise<string> {
  return act.then(
    () => 'admitted',
    ({ code, verdict, highestEpoch, name }) => {
      if (verdict) return `${verdict} ${highestEpoch}`;
      // A DOMException has a numeric code, so use its name.
      return typeof code === 'string' ? code : name;
    },
  );
}

/** Appends forever with increasing epochs, reporting each epoch once it is committed. */
async function appendOn(said: (epoch: number) => void): Promise<never> {
  const client = listClient(await openDatabase());
  for (let epoch = 1; ; epoch += 1) {
    await client.append({ cluster: 'c', epoch, holder: 'x' }, String(epoch));
    said(epoch);
  }
}

const app = {
  runContract: (title: string) => contract.get(title)?.() ?? Promise.reject(new Error(title)),
  openDatabase,
  indexedDbFence,
  settled,
  outcomeOf,
  append,
  appendOn,
  highestEpoch: async () => listClient(await openDatabase()).fence.highestEpoch(),
  texts: async () => textsOf(await openDatabase()),
};

/** The API that test pages expose as `app`. */
export type App = typeof app;

Object.assign(globalThis, { app });
