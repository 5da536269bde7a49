// The application that wrote the samples of whole rooms. See test-support/formats/README.md.
// A saved call is replayed with these actions, so they are as frozen as the samples.
import { type DoyenNode, join, MemoryNetwork, memory, quorum } from '@doyen/core';
import type { Store } from '@doyen/core/store';
import { defineRoom } from '@doyen/room';
import { replicated } from '@doyen/room/replicated';

export const CLUSTER = 'épicerie 🛒';
export const SECRET = 'Ex2UJeat5xwGHl_etkl8Xq413wdhLr0aYKnlQ63yn_Q';
export const USER = 'Zoé 🦊';

/** What every sample has committed. */
export const ITEMS = ['crème brûlée 🍮', 'jalapeño 🌶️', '寿司', '"a\\b"\n\u2028'];
/** The input of the timers, none of which had fired when the samples were recorded. */
export const REMINDER = 'goûter ⏰';
/** The item of a call that was still waiting when its page left. */
export const WAITING = 'thé ☕';

export const shop = defineRoom({
  version: 3,
  initial: { items: [] as string[], reminders: [] as string[], padding: '' },
  overwrite: ['add'],
  actions: {
    add(draft, item: string) {
      draft.items.push(item);
    },
    remove(draft, item: string) {
      if (draft.items.includes(item)) draft.items.splice(draft.items.indexOf(item), 1);
    },
    remind(_draft, text: string, call) {
      call.after(60 * 60 * 1000, 'ring', text);
    },
    /** For a voter, whose clock does not count the time for which the whole cluster was down. */
    remindSoon(_draft, text: string, call) {
      call.after(1000, 'ring', text);
    },
    ring(draft, text: string, call) {
      if (call.isTimer) draft.reminders.push(`${text} for ${call.from.user}`);
    },
    /** Fills a journal until it is compacted, without leaving a large input in the log. */
    pad(draft, length: number) {
      draft.padding = noise(length);
    },
  },
});

/** Returns text that is always the same, and that Chromium cannot compress. */
export function noise(length: number): string {
  let seed = 1;
  return Array.from({ length }, () => {
    seed = (seed * 48_271) % 2_147_483_647;
    return (seed % 36).toString(36);
  }).join('');
}

/** Opens the shop as a plain `replicated()` state. */
export function openShop(node: DoyenNode) {
  const { initial, ...options } = shop;
  return replicated(node, 'étagère', initial, { ...options, user: USER });
}

/** Joins as the only voter, or as the only device. */
export function joinWithStore(mode: 'voter' | 'device', store: Store): Promise<DoyenNode> {
  return join({
    cluster: `${CLUSTER}/${mode}`,
    id: 'café',
    transport: memory({ network: new MemoryNetwork() }),
    store,
    ...(mode === 'voter' && { election: quorum({ voters: ['café'] }) }),
  });
}
