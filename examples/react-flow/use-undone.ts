import type { RolledBackCall } from '@doyen/room';
import { useMemo, useState } from 'react';
import { reportRejections } from './undone.ts';

export type Undone = ReturnType<typeof useUndone>;

/** Lists this person's edits that were refused. `useRoom()` keeps only the latest error. */
export function useUndone() {
  const [calls, setCalls] = useState<readonly RolledBackCall[]>([]);
  const [methods] = useState(() => {
    const errors = new WeakSet<object>();
    return {
      report(call: RolledBackCall) {
        errors.add(Object(call.error));
        setCalls((all) => {
          const others = all.filter((each) => keyOf(each) !== keyOf(call));
          return call.fate === 'rejected' ? [...others, call] : others;
        });
      },
      dismiss: (call: RolledBackCall) => setCalls((all) => all.filter((each) => each !== call)),
      wasReported: (error: Error) => errors.has(error),
    };
  });
  return { calls, ...methods };
}

/** Returns the result of `useRoom()`, with actions that add their refusals to the list. */
export function useReporting<Board extends { actions: object }>(
  board: Board | null,
  { report }: Undone,
): Board | null {
  const plain = board?.actions;
  const actions = useMemo(() => plain && reportRejections(plain, report), [plain, report]);
  return board && { ...board, actions };
}

/** Each press of an arrow key is a move, so only the last move of the same cards is listed. */
export const keyOf = ({ name, input }: RolledBackCall) =>
  JSON.stringify([name, name === 'move' ? Object.keys(Object(input)) : input]);
