// The same board in Yjs: a Y.Map of plain objects, so a move replaces its whole card.
import { createCards } from './cards.mjs';

export function addCards(doc, count) {
  doc.transact(() => {
    for (const [id, card] of createCards(count)) doc.getMap('cards').set(id, card);
  });
}

export function moveCard(doc, { id, x, y }) {
  const cards = doc.getMap('cards');
  cards.set(id, { ...cards.get(id), x, y });
}
