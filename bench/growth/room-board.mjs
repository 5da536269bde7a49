// @ts-check
// The room that rooms.mjs measures, and the shapes of data that it is filled with.

/** @typedef {{ cards: Record<string, unknown>, items: unknown[], count: number }} Board */
/** @typedef {import('@doyen/room').ActionContext} Call */

export const BOARD = {
  /** @type {Board} */
  initial: { cards: {}, items: [], count: 0 },
  actions: {
    /** @type {(board: Board, cards: Record<string, unknown>) => void} */
    addCards: (board, cards) => void Object.assign(board.cards, cards),
    /** @type {(board: Board, item: unknown) => void} */
    addItem: (board, item) => void board.items.push(item),
    /** @type {(board: Board) => void} */
    count(board) {
      board.count += 1;
    },
    /** @type {(board: Board, delayMs: number, call: Call) => void} */
    countLater: (_board, delayMs, call) => call.after(delayMs, 'count'),
    /** @type {(board: Board) => void} */
    clear: (board) => void Object.assign(board, { cards: {}, items: [] }),
  },
};

/** @type {<T>(length: number, create: (at: number) => T) => T[]} */
export const listOf = (length, create) => Array.from({ length }, (_, at) => create(at));

/** @type {(at: number) => [string, object]} */
export const cardOf = (at) => [
  `card-${at}`,
  { x: at % 999, y: 0, width: 160, height: 90, color: 'yellow', text: `This is card ${at}` },
];

/** @type {(at: number) => number[]} */
export const pointOf = (at) => [100 + (at % 899), 100 + (at % 797)];
