import { indexedDbFence } from '@doyen/core/fence';
import { browserKey, join, tabKey } from '@doyen/core/tabs';
import { forgetAll, joinRoom } from '@doyen/room';

function settled<T>(request: IDBRequest<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
}

const outcomeOf = (promise: Promise<unknown>) =>
  promise.catch(({ code, message }) => ({ code, message }));

async function copiesDatabase(): Promise<string> {
  const names = (await indexedDB.databases()).map(({ name = '' }) => name);
  return names.find((name) => name.startsWith('doyen-journal/copies/')) ?? 'none';
}

async function useCopies<T>(use: (entries: IDBObjectStore) => Promise<T>): Promise<T> {
  const database = await settled(indexedDB.open(await copiesDatabase()));
  const entries = database.transaction('entries', 'readwrite').objectStore('entries');
  return use(entries).finally(() => database.close());
}

async function buy(seat: string, version: number) {
  const room = await joinRoom({
    secret: 'none',
    ...{ cluster: 'cinema', signaling: `ws://${location.host}/v1`, version },
    initial: [] as string[],
    actions: { buy: (sold, item: string) => sold.push(item) },
  });
  await room.actions.buy(seat);
  await room.leave();
  return room.value;
}

const page = {
  buy: (seat: string, version = 0) => outcomeOf(buy(seat, version)),
  copiesDatabase,
  forgetAll,
  readCopies: () => useCopies((entries) => settled(entries.getAll())),
  editCopies: (from: string, to: string) =>
    useCopies(async (entries) => {
      for (const key of await settled(entries.getAllKeys())) {
        const row = await settled(entries.get(key));
        const edited = row.snapshot ? { snapshot: row.snapshot.replace(from, to) } : null;
        await settled(entries.put(edited ?? row.replace(from, to), key));
      }
    }),
  upgrade: async (name: string) => (await settled(indexedDB.open(name, 9))).close(),
  browserKey: () => outcomeOf(browserKey()),
  tabKey: () => outcomeOf(tabKey()),
  async firstFault() {
    const node = await join({ cluster: 'job' });
    return new Promise((resolve) => node.addEventListener('fault', (e) => resolve(e.message)));
  },
  async openFence(mark: object) {
    const opening = indexedDB.open('app');
    opening.onupgradeneeded = () => opening.result.createObjectStore('doyen-fence').put(mark, 'r');
    const fence = indexedDbFence({ database: await settled(opening), stores: [], resource: 'r' });
    return outcomeOf(fence.open({ cluster: 'c', epoch: 8, holder: 'a' }));
  },
};

export type NewerPage = typeof page;
Object.assign(globalThis, { page });
