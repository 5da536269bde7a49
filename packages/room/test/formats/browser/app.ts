import { indexedDbFence } from '@doyen/core/fence';
import { indexedDbStore } from '@doyen/core/store';
import { browserKey, join } from '@doyen/core/tabs';
import { addItems, joinAlone } from '../list.ts';

/** A database with one object store. */
export interface Database {
  readonly name: string;
  readonly version: number;
  readonly store: string;
  readonly autoIncrement: boolean;
  readonly rows: [key: string | number, value: unknown][];
}

function open(request: IDBOpenDBRequest): Promise<IDBDatabase> {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
}

export const app = {
  browserKey,
  async restore({ name, version, store, autoIncrement, rows }: Database) {
    const request = indexedDB.open(name, version);
    request.onupgradeneeded = () => {
      const created = request.result.createObjectStore(store, { autoIncrement });
      for (const [key, value] of rows) created.put(value, key);
    };
    (await open(request)).close();
  },
  add: async (...items: string[]) => ({
    tabs: await addItems(await join({ cluster: 'shop/tabs' }), ...items),
    devices: await addItems(await joinAlone('devices'), ...items),
    quorum: await addItems(await joinAlone('quorum', indexedDbStore()), ...items),
  }),
  fence: async () => indexedDbFence({ database: await open(indexedDB.open('app')), stores: [] }),
};

export type App = typeof app;
Object.assign(globalThis, { app });
