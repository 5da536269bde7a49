// Defines the names that the feed guide's example leaves to the app, and records their use.
import type { FeedGap } from '@doyen/core/shared';

const record = {
  /** The `isExpired` of each call to `onGap`. */
  gaps: [] as boolean[],
  /** For each snapshot, the IDs of its orders and then those of every delivery that followed it. */
  lists: [] as number[][],
  /** The `freeze` events, and `restore` for each return from the back/forward cache. */
  lifecycle: [] as string[],
  errors: [] as string[],
};

export type PageRecord = typeof record;

Object.assign(globalThis, {
  record,
  user: { id: 'ada' },
  url: location.origin.replace('http', 'ws'),
  setOrders: (orders: { id: number }[]) => record.lists.push(orders.map(({ id }) => id)),
  addOrder({ id }: { id: number }) {
    const list = record.lists.at(-1);
    if (list) list.push(id);
    else record.errors.push(`Order ${id} arrived before the first snapshot`);
  },
  recordGaps: (load: (gap: FeedGap) => unknown) => (gap: FeedGap) => {
    record.gaps.push(gap.isExpired);
    return load(gap);
  },
});

document.addEventListener('freeze', () => record.lifecycle.push('freeze'));
addEventListener('pageshow', ({ persisted }) => persisted && record.lifecycle.push('restore'));
addEventListener('error', ({ message }) => record.errors.push(message));
addEventListener('unhandledrejection', ({ reason }) => record.errors.push(String(reason)));
