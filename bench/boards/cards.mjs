// A board is one record of cards, each about 100 bytes of JSON.

export const CARD_ACTIONS = {
  addCards(draft, count) {
    draft.cards = Object.fromEntries(createCards(count));
  },
  moveCard(draft, { id, x, y }) {
    Object.assign(draft.cards[id], { x, y });
  },
};

/** Returns pairs of an id and a card. */
export function createCards(count) {
  return Array.from({ length: count }, (_, index) => [
    `card-${index}`,
    { x: 0, y: 0, width: 160, height: 90, color: 'yellow', text: `This is card ${index}` },
  ]);
}

/** Successive moves land all over the board, and each one changes its card. */
export function createMove(number, cardCount) {
  return { id: `card-${(number * 769) % cardCount}`, x: number + 1, y: number + 1 };
}

/** Waits for each edit, so that each is an entry in the server's journal. */
export async function fillBoard(client, { cards, edits }) {
  await client.addCards(cards);
  for (let number = 0; number < edits; number += 1) {
    await client.moveCard(createMove(number, cards));
  }
}
