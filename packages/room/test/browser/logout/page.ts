import { indexedDbStore } from '@doyen/core/store';
import { forgetAll, joinRoom } from '../../../src/index.ts';

export interface Visit {
  readonly cluster?: string;
  readonly user?: string;
  readonly token?: string;
  readonly secret?: string;
  readonly hasStore?: boolean;
}

const open = ({ token = 'valid', hasStore, ...visit }: Visit) =>
  joinRoom({
    secret: 'none',
    cluster: 'room',
    ...visit,
    ...(hasStore && { id: 'kiosk', store: indexedDbStore() }),
    token: () => token,
    signaling: `ws://${location.host}/v1`,
    initial: [] as string[],
    actions: { add: (list, item: string) => list.push(item) },
  });

let room: Awaited<ReturnType<typeof open>>;

const faults: string[] = [];
console.warn = (...parts) => /storage|copy/.test(parts.join()) && faults.push(parts.join());
addEventListener('unhandledrejection', ({ reason }) => faults.push(String(reason)));

const page = {
  faults,
  forgetAll,
  /** The names of the databases that hold copies. */
  async databases(): Promise<string[]> {
    const names = (await indexedDB.databases()).map(({ name = '' }) => name);
    return names.filter((name) => name.includes('/copies/'));
  },
  async keepAdding(): Promise<never> {
    for (;;) await room.actions.add('busy');
  },
  async join(visit: Visit): Promise<readonly string[]> {
    room = await open(visit);
    await room.ready();
    return room.value;
  },
  /** Returns what the page can render first. */
  async show(visit: Visit) {
    room = await open(visit);
    return { value: room.value, status: room.status };
  },
  add: (item: string) => room.actions.add(item),
  value: () => room.value,
  memberCount: () => room.node.members.length,
};

export type LogoutPage = typeof page;

Object.assign(globalThis, { page });
