// A node that leaves sends all members its record with the status `left`, until each has sent that back (M7).
import { isDue, wake } from '../context.ts';
import { asMessage } from '../wire/message.ts';
import { others } from './roster.ts';
import { broadcast } from './router.ts';
import type { View } from './view.ts';

export function beginLeave(view: View): void {
  view.leave = { until: view.now + LEAVE_MS, at: view.now, ackedBy: new Set() };
  // The leave carries all news of this node.
  view.isSelfDirty = false;
  pollLeave(view);
  wake(view);
}

/** Repeats the leave when that is due. True when all members have acknowledged it, or the time is up. */
export function pollLeave(view: View): boolean {
  const { leave } = view;
  if (!leave) return false;
  if (view.now >= leave.at) {
    leave.at = view.now + RETRY_MS;
    broadcast(view, asMessage({ ...view.self.record, status: 'left' }));
  }
  wake(view, leave.at);
  return (
    isDue(view, leave.until) || others(view).every(({ instance }) => leave.ackedBy.has(instance))
  );
}

/** After so long this node has left, also when some members have not acknowledged it. */
const LEAVE_MS = 1000;
const RETRY_MS = 250;
