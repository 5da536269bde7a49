import { defineRoom } from '@doyen/room';
import type { Arrow, Content, Moves, NewCard, Removal, Rename, State } from './model.ts';
import { contentOf, idsOf } from './model.ts';

const initial: State = { isSeeded: false, cards: {}, edges: {} }; // each keyed by id

// An edit names what its author saw, and throws if someone has changed that since.
export const definition = defineRoom({
  initial,
  version: 1,
  overwrite: ['seed', 'add', 'rename', 'move', 'connect', 'remove'], // they do their own checks
  actions: {
    seed(draft, content: Content) {
      if (!draft.isSeeded) Object.assign(draft, content, { isSeeded: true });
    },
    add({ cards }, { id, title, position: { x, y }, isUndo }: NewCard, call) {
      // Two people who are apart pick the same free spot. An undo moves only a hidden card.
      const [width, height] = isUndo ? [24, 24] : [180, 70];
      const column = Object.values(cards).filter((card) => Math.abs(card.position.x - x) < width);
      while (column.some((card) => Math.abs(card.position.y - y) < height)) y += 72;
      cards[id ?? call.id] ??= { title, position: { x, y } };
    },
    rename({ cards }, { id, title, was }: Rename) {
      const card = cards[id];
      if (!card) throw new Error('Someone has deleted the card.');
      if (was !== undefined && card.title !== was && card.title !== title)
        throw new Error(`Someone has named the card “${card.title}”.`);
      card.title = title;
    },
    move({ cards }, moves: Moves, call) {
      for (const [id, { x, y, after }] of Object.entries(moves)) {
        const card = cards[id];
        if (!card) continue;
        if (after !== undefined && after !== (card.lastMove ?? ''))
          throw new Error(`“${card.title}” has moved in the meantime.`);
        Object.assign(card, { position: { x, y }, lastMove: call.id });
      }
    },
    connect({ cards, edges }, { source, target }: Arrow) {
      if (source === target) throw new Error('A card cannot point to itself.');
      if (!cards[source] || !cards[target]) throw new Error('One of its cards has been deleted.');
      edges[`${source}>${target}`] = { source, target };
    },
    remove(draft, removal: Removal) {
      const current = contentOf(draft, idsOf(removal)); // with the cards' arrows
      const seen = Array.isArray(removal) ? current : removal;
      for (const [id, { title }] of Object.entries(current.cards)) {
        if (title !== seen.cards[id]?.title) throw new Error(`A title has changed to “${title}”.`);
        delete draft.cards[id];
      }
      for (const id of Object.keys(current.edges)) {
        if (!seen.edges[id]) throw new Error('It would also delete a new arrow.');
        delete draft.edges[id];
      }
    },
  },
});
