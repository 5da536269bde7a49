import type { RollbackEvent, RolledBackCall } from '@doyen/room';

type Report = (call: RolledBackCall) => void;
type Room = {
  addEventListener(type: 'rollback', on: (event: RollbackEvent<unknown>) => void): void;
};

/** Reports the edits that a merge undoes or restores. Call it right after joining. */
export function reportRollbacks(room: Room, report: Report) {
  room.addEventListener('rollback', ({ calls, isTruncated }) => {
    for (const call of calls) report(call);
    if (!isTruncated) return;
    const error = new Error('Some older changes may have been lost.');
    report({ name: '', input: null, fate: 'rejected', error });
  });
}

/** Returns the same actions, which also report each edit that the host refuses. */
export function reportRejections<Actions extends object>(actions: Actions, report: Report) {
  const wrapped = Object.entries(actions).map(([name, action]) => [
    name,
    (input: unknown) =>
      action(input).catch((error: { code?: string }) => {
        // After `left`, the edit is saved, and the next visit sends it.
        if (error.code !== 'left') report({ name, input, fate: 'rejected', error });
      }),
  ]);
  return Object.fromEntries(wrapped) as Actions;
}
