import { combine, join } from '@doyen/core';
import { broadcastChannel } from '@doyen/core/transport';
import { forgetAll, replicated } from '@doyen/room/replicated';
import { webrtc } from '@doyen/webrtc';

export interface RoomOptions {
  readonly cluster: string;
  readonly secret?: string;
  readonly persist?: boolean;
  /** Sets the wall clock ahead. */
  readonly hoursLater?: number;
}

/** A browser that is going to be killed has no driver, so it posts these. */
export type Report = { added: string } | { read: readonly string[] };

const faults: string[] = [];
let room!: Awaited<ReturnType<typeof openRoom>>;

async function openRoom({ cluster, secret = 'none', persist = true, hoursLater = 0 }: RoomOptions) {
  const { now } = Date;
  Date.now = () => now() + hoursLater * 3_600_000;
  const signaling = `ws://${location.host}/v1`;
  const transport = combine(broadcastChannel(), webrtc({ signaling, secret }));
  const node = await join({ cluster, transport });
  node.addEventListener('fault', ({ code }) => code.startsWith('storage') && faults.push(code));
  const state = replicated(node, 'list', [] as string[], {
    persist,
    actions: {
      add: (list, item: string) => list.push(item),
      fail() {
        throw new Error('Refused');
      },
    },
  });
  await state.ready();
  return state;
}

async function inEachJournal(issue: (entries: IDBObjectStore) => IDBRequest): Promise<unknown[]> {
  const results = (await page.databases()).map(async (name) => {
    const opening = indexedDB.open(name);
    await new Promise((resolve) => opening.addEventListener('success', resolve));
    const transaction = opening.result.transaction('entries', 'readwrite');
    const request = issue(transaction.objectStore('entries'));
    await new Promise((resolve) => transaction.addEventListener('complete', resolve));
    opening.result.close();
    return request.result;
  });
  return Promise.all(results);
}

const report = (body: Report) => fetch('/', { method: 'POST', body: JSON.stringify(body) });

const page = {
  async join(options: RoomOptions): Promise<readonly string[]> {
    room = await openRoom(options);
    return room.value;
  },
  add: (item: string) => room.actions.add(item),
  /** Resolves once the room has been saved, without making it a used one. */
  fail: () => room.actions.fail().catch(() => undefined),
  value: () => room.value,
  forget: () => room.forget(),
  forgetAll,
  faults: () => faults,
  async databases(): Promise<string[]> {
    const names = (await indexedDB.databases()).map(({ name = '' }) => name);
    return names.filter((name) => name.startsWith('doyen-journal'));
  },
  isStored: async (text: string) =>
    JSON.stringify(await inEachJournal((entries) => entries.getAll())).includes(text),
  corrupt: () => inEachJournal((entries) => entries.add(42)),
};

export type CopiesPage = typeof page;

Object.assign(globalThis, { page });
addEventListener('error', ({ message }) => faults.push(message));
addEventListener('unhandledrejection', ({ reason }) => faults.push(String(reason)));

const role = location.hash.slice(1);
if (role) {
  const read = await page.join({ cluster: 'killed' });
  if (role === 'reader') await report({ read });
  for (let count = 0; role === 'writer'; count += 1) {
    await page.add(`${count}`);
    await report({ added: `${count}` });
  }
}
