import type { Fate } from '../../../../base/reasons.ts';
import { isAccused, isAway, isSuspect } from '../members/entry.ts';
import type { View } from '../members/view.ts';

/** How the term `epoch` of a leader that has been replaced ended (J10). */
export function fateOf(view: View, instance: string, epoch: number): Fate {
  const entry = view.known.get(instance);
  if (view.claim?.reason === 'transferred') return 'transferred';
  if (view.claim?.reason === 'preempted') return 'preempted';
  if (!entry) return 'gone';
  if (entry.record.yielded >= epoch) return 'vacated';

  // A blocked page keeps its sockets, whereas a dead one's are closed.
  if (entry.hint === 'away' || entry.hint === 'closed' || isAway(entry)) return 'gone';
  const isSilent = entry.record.status !== 'alive' || isSuspect(entry) || isAccused(entry);
  // Otherwise it still looks healthy from here, so the successor's claim has overtaken its goodbye.
  return isSilent ? 'silent' : 'leave';
}
