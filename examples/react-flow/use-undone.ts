import type { RolledBackCall } from '@doyen/room';
import { useMemo, useState, useSyncExternalStore } from 'react';
import type { Content } from './model.ts';
import { savedList } from './saved-list.ts';
import { reportRejections } from './undone.ts';
import { isContent, isRefusedCall } from './validate.ts';

export type Undone = ReturnType<typeof useUndone>;

/** Nobody has to answer a deletion, so without a limit they would fill the browser's storage. */
const MAX_DELETIONS = 50;

/**
 * Lists this person's edits that were refused, and what they have deleted. `useRoom()` keeps only
 * the latest error.
 *
 * @param key - Identifies the board and the user. With it, both lists outlive the page.
 */
export function useUndone(key?: string) {
  const [{ refusals, ...rest }] = useState(() => createLists(key));
  const calls = useSyncExternalStore(refusals.subscribe, refusals.get);
  return { calls, ...rest };
}

function createLists(key: string | undefined) {
  const refusals = savedList<RolledBackCall>(key && `board-refusals/${key}`, isRefusedCall);
  const deletions = savedList<Content>(key && `board-deletions/${key}`, isContent);
  const errors = new WeakSet<object>();
  const dismiss = (call: RolledBackCall): void =>
    refusals.update((all) => all.filter((each) => keyOf(each) !== keyOf(call)));

  function report(call: RolledBackCall): void {
    errors.add(Object(call.error));
    dismiss(call);
    if (call.fate !== 'rejected') return;

    // If someone else deleted these cards later, undoing this would bring back an older title.
    if (call.name === 'remove') {
      deletions.update((all) =>
        all.filter((each) => keyOf({ ...call, input: each }) !== keyOf(call)),
      );
    }

    // JSON leaves out the message of an `Error`.
    const error = { message: String(Object(call.error).message ?? call.error) };
    refusals.update((all) => [...all, { ...call, error }]);
  }

  return { refusals, deletions, report, dismiss, wasReported: (error: Error) => errors.has(error) };
}

/** Returns the result of `useRoom()`, with actions that list their refusals and deletions. */
export function useReporting<Board extends { actions: { remove(content: Content): unknown } }>(
  board: Board | null,
  { report, deletions }: Undone,
): (Board & Pick<Undone, 'deletions'>) | null {
  const plain = board?.actions;
  const actions = useMemo(() => {
    if (!plain) return undefined;
    const remove = (content: Content) => {
      deletions.update((all) => [...all, content].slice(-MAX_DELETIONS));
      return plain.remove(content);
    };
    return reportRejections({ ...plain, remove }, report);
  }, [plain, report, deletions]);
  return board && { ...board, actions, deletions };
}

/** Each press of an arrow key is a move, so only the last move of the same cards is listed. */
export const keyOf = ({ name, input }: RolledBackCall) =>
  JSON.stringify([name, name === 'move' ? Object.keys(Object(input)) : input]);
