import {
  createFenceStore,
  type FencingToken,
  indexedDbFence,
} from '../../packages/core/src/fence/index.ts';

/** Attempts a fenced IndexedDB write in a page. Returns the verdict and the epoch. */
export async function writeGuarded(token: FencingToken): Promise<string> {
  const { cluster, epoch } = token;
  const opening = indexedDB.open(`guarded/${cluster}`, 1);
  opening.onupgradeneeded = () => {
    opening.result.createObjectStore('work');
    createFenceStore(opening.result);
  };
  const database = await new Promise<IDBDatabase>((resolve, reject) => {
    opening.onsuccess = () => resolve(opening.result);
    opening.onerror = () => reject(opening.error);
  });
  try {
    const fence = indexedDbFence({ cluster, database, stores: ['work'] });
    await fence.admit(token, (transaction) => {
      transaction.objectStore('work').put(epoch, 'epoch');
    });
    return `admitted ${epoch}`;
  } catch (error) {
    return `${(error as { verdict?: string }).verdict} ${epoch}`;
  } finally {
    database.close();
  }
}
