import { joinRoom } from '../../../src/index.ts';

const open = (cluster: string) =>
  joinRoom({
    cluster,
    signaling: `ws://${location.host}/v1`,
    secret: 'none',
    initial: [] as string[],
    actions: { add: (list, item: string) => void list.push(item) },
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
  /** Makes calls in each unload event. The later ones are made while the first is being saved. */
  callOnUnload(): void {
    addEventListener('pagehide', () => page.click('pagehide'));
    document.addEventListener('visibilitychange', () => page.click('visibilitychange'));
    document.addEventListener('visibilitychange', () => {
      for (const item of 'abcdef') page.click(item);
    });
  },
  /** Makes a call while the page closes, and then renders for longer than Chromium waits. */
  renderOnUnload(type: string, renderer: 'listener' | 'subscriber'): void {
    const render = () => {
      for (const end = performance.now() + 2000; performance.now() < end;);
    };
    (type === 'pagehide' ? window : document).addEventListener(type, () => {
      if (renderer === 'subscriber') room.addEventListener('change', render);
      page.click('last');
      if (renderer === 'listener') render();
    });
  },
  value: () => room.value,
};

export type WaitingPage = typeof page;

Object.assign(globalThis, { page });
