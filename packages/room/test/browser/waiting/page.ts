import { joinRoom } from '../../../src/index.ts';

const open = (cluster: string) =>
  joinRoom({
    cluster,
    signaling: `ws://${location.host}/v1`,
    secret: 'none',
    initial: [] as string[],
    actions: { add: (list, item: string) => list.push(item) },
  });

let room: Awaited<ReturnType<typeof open>>;

const page = {
  /** Returns what the page can render first. */
  async join(cluster: string) {
    room = await open(cluster);
    return { preview: room.preview, status: room.status };
  },
  add: (item: string) => room.actions.add(item),
  /** Returns how many calls are pending. */
  click(item: string): number {
    // It rejects with `left` when the page closes.
    room.actions.add(item).catch(() => undefined);
    return room.pending;
  },
  /** Makes a call in each unload event. The second is made while the first is still being saved. */
  callOnUnload(): void {
    addEventListener('pagehide', () => page.click('pagehide'));
    document.addEventListener('visibilitychange', () => page.click('visibilitychange'));
  },
  value: () => room.value,
};

export type WaitingPage = typeof page;

Object.assign(globalThis, { page });
