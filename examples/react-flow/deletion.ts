import { type Content, contentOf } from './model.ts';
import type { Board } from './use-flow.ts';

/** Whether undoing a deletion would do anything. It may have been refused, or undone by others. */
export function isMissing({ cards, edges }: Content, board: Content): boolean {
  return (
    Object.keys(cards).some((id) => !board.cards[id]) ||
    Object.keys(edges).some((id) => !board.edges[id])
  );
}

/** Puts deleted cards and arrows back. `add` leaves alone a card that someone has restored. */
export function restore(deleted: Content, board: Content, actions: Board['actions']): void {
  for (const [id, card] of Object.entries(deleted.cards)) {
    void actions.add({ ...card, id, isUndo: true });
  }

  const cards = { ...deleted.cards, ...board.cards };
  for (const { source, target } of Object.values(deleted.edges)) {
    const seen = contentOf({ cards, edges: {} }, [source, target]).cards;
    void actions.connect({ source, target, seen });
  }
}
