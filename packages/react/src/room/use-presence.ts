import type { Presence, PresenceEntry } from '@doyen/room';
import { useSelection } from '../use-selection.ts';

/**
 * Subscribes to the presence of a room's other pages. Call it in the smallest component that draws
 * them, because only that one rerenders when a cursor moves.
 *
 * @param room - The result of `useRoom()` or `joinRoom()`. With `null` or `undefined`, nobody is
 * present.
 * @param selector - Picks what the component needs. It may be inline and may return a new object.
 * @param isEqual - Compares two selections. While it returns `true`, the component does not
 * rerender. Defaults to `Object.is`.
 * @returns The selection, or by default one `{ id, user, value }` for each other page.
 * @example
 * const others = usePresence(room);
 * const isAnyoneTyping = usePresence(room, (others) => others.some(({ value }) => value.isTyping));
 */
export function usePresence<Value, Selection = readonly PresenceEntry<Value>[]>(
  room: { readonly presence: Presence<Value> } | null | undefined,
  selector?: (others: readonly PresenceEntry<Value>[]) => Selection,
  isEqual?: (previous: Selection, next: Selection) => boolean,
): NoInfer<Selection> {
  return useSelection(room?.presence ?? NOBODY, 'others', selector, isEqual) as Selection;
}

const NOBODY = { others: [], subscribe: () => () => undefined };
