import { expose, type SharedContext } from '../../../../../src/features/shared/index.ts';
import { block } from './block.ts';

/**
 * Where the worker keeps its one value. `idle` opens IndexedDB before `expose()`, and leaves it
 * alone.
 */
export type Backend = 'indexed-db' | 'idle' | 'on-abort' | 'cache' | 'file' | 'memory';

interface Store {
  read(): Promise<unknown>;
  write(value: string): Promise<unknown>;
}

const backend = self.name as Backend;

function resultOf<Result>(request: IDBRequest<Result>): Promise<Result> {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
}

async function openDatabase(): Promise<Store> {
  const opening = indexedDB.open('image');
  opening.onupgradeneeded = () => opening.result.createObjectStore('files');
  const database = await resultOf(opening);
  return {
    read: () => resultOf(database.transaction('files').objectStore('files').get('image')),
    write(value) {
      const transaction = database.transaction('files', 'readwrite');
      transaction.objectStore('files').put(value, 'image');
      transaction.commit();
      return new Promise((resolve) => (transaction.oncomplete = resolve));
    },
  };
}

async function openStore(): Promise<Store> {
  if (backend === 'memory') return { read: async () => null, write: async () => null };
  if (backend === 'cache') {
    const cache = await caches.open('image');
    return {
      read: async () => (await cache.match('/image'))?.text(),
      write: (value) => cache.put('/image', new Response(value)),
    };
  }
  if (backend !== 'file') return openDatabase();
  const directory = await navigator.storage.getDirectory();
  const file = await directory.getFileHandle('image', { create: true });
  const write = async (value: string) => {
    const stream = await file.createWritable();
    await stream.write(value);
    await stream.close();
  };
  await write('');
  return { read: async () => (await file.getFile()).text(), write };
}

const early = backend === 'idle' || backend === 'on-abort' ? await openDatabase() : undefined;

export default expose(async ({ publish, signal }: SharedContext<string>) => {
  const store = early ?? (await openStore());
  if (backend === 'on-abort') signal.onabort = () => void store.write('stale');
  return {
    publish,
    read: () => store.read(),
    write: (value: string) => store.write(value).then(() => 'stored'),
    writeLate() {
      block();
      if (backend !== 'on-abort') void store.write('stale');
    },
    async *follow() {
      for (;;) yield await new Promise((resolve) => setTimeout(resolve, 50));
    },
  };
});
