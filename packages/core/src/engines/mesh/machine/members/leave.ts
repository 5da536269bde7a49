// Graceful leave: a node resends its record with the status `left` until every member echoes it
// (M7).

import { LEAVE_MS } from '../../../../base/waits.ts';
import { isDue, wake } from '../context.ts';
import { asMessage } from '../wire/message.ts';
import { isServer } from './room-server.ts';
import { others } from './roster.ts';
import { broadcast } from './router.ts';
import type { View } from './view.ts';

export function beginLeave(view: View): void {
  view.leave = { until: view.now + LEAVE_MS, at: view.now, ackedBy: new Set() };
  // The leave message includes any pending changes to the record.
  view.isSelfDirty = false;
  pollLeave(view);
  wake(view);
}

/**
 * Resends the leave when due. Returns true once all members have acknowledged it or it times out.
 */
export function pollLeave(view: View): boolean {
  const { leave } = view;
  if (!leave) return false;
  // A room's server closes its sockets first, so no acknowledgment can arrive. Waiting for one
  // would only keep the room from its next owner (M7d).
  if (isServer(view.self) && view.links.size === 0) return true;

  if (view.now >= leave.at) {
    leave.at = view.now + RETRY_MS;
    broadcast(view, asMessage({ ...view.self.record, status: 'left' }));
  }
  wake(view, leave.at);
  return (
    isDue(view, leave.until) || others(view).every(({ instance }) => leave.ackedBy.has(instance))
  );
}

const RETRY_MS = 250;
