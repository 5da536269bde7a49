import type { Rect, XYPosition } from '@xyflow/react';

/** A card's size, with a gap below it. board.css keeps a card this small, whatever its title. */
const CARD = { width: 180, height: 72 };
const STEP = 12;

/**
 * Returns the first place in reading order where a new card covers no other. It is between `from`
 * and `right`, and as far down as necessary.
 */
export function freeSpot(from: XYPosition, right: number, cards: XYPosition[]): Rect {
  const lastX = Math.max(from.x, right - CARD.width);

  for (let { y } = from; ; y += STEP) {
    const row = cards.filter((card) => Math.abs(card.y - y) < CARD.height);
    for (let { x } = from; x <= lastX; x += STEP) {
      if (row.every((card) => Math.abs(card.x - x) >= CARD.width)) return { x, y, ...CARD };
    }
  }
}
