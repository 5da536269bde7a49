import { shared } from '@doyen/core/shared';
import { indexedDbStore } from '@doyen/core/store';
import { join, tabKey } from '@doyen/core/tabs';
import { forgetAll, joinRoom } from '@doyen/room';
import { CLUSTER, joinWithStore, openShop, shop } from '../shop.ts';
import { app } from './app.ts';

type Shop = ReturnType<typeof openShop>;

const shopPage = {
  ...app,
  tabKey,
  forgetAll,

  async visitRoom(who: { user?: string; secret?: string }) {
    const signaling = `ws://${location.host}/v1`;
    const room = await joinRoom({
      secret: 'none',
      ...shop,
      ...who,
      cluster: CLUSTER,
      signaling,
      iceServers: [],
    });
    const shown = { value: room.value.items, preview: room.preview.items };
    await room.ready();
    const value = await addJam(room);
    await room.leave();
    return { shown, value, user: room.user };
  },

  async visitState(mode: 'tabs' | 'voter' | 'device') {
    const node = await (mode === 'tabs'
      ? join({ cluster: CLUSTER })
      : joinWithStore(mode, indexedDbStore()));
    // Opening the state could raise the epoch too, which would hide a lost record.
    await until(() => node.leadership.isSelf);
    const { epoch } = node.leadership;
    const value = await addJam(openShop(node));
    await node.leave();
    return { epoch, value };
  },

  /** Starts a shared resource, and returns the names of the databases that this has opened. */
  async share(): Promise<string[]> {
    const names: string[] = [];
    const { open } = IDBFactory.prototype;
    IDBFactory.prototype.open = function (name, ...rest) {
      names.push(name);
      return open.call(this, name, ...rest);
    };
    await new Promise<void>((resolve) =>
      shared('caisse', () => resolve(), { keyed: false }).listen(() => undefined),
    );
    return names;
  },
};

/** Makes a call, and returns the value once a timer has fired. */
async function addJam(state: Pick<Shop, 'actions' | 'value'>) {
  await state.actions.add('jam');
  await until(() => state.value.reminders.length > 0);
  return state.value;
}

/** Gives up silently, so that the test's failure shows what the page has instead. */
async function until(isDone: () => boolean): Promise<void> {
  const deadline = performance.now() + 20_000;
  while (!isDone() && performance.now() < deadline) {
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

export type ShopPage = typeof shopPage;
Object.assign(globalThis, { shopPage });
