import { joinRoom } from '@doyen/room';
import { WebsocketProvider } from 'y-websocket';
import { Doc } from 'yjs';
import { CARD_ACTIONS, createMove } from '../../boards/cards.mjs';
import { addCards, moveCard } from '../../boards/y-cards.mjs';

const { cluster, signaling } = Object.fromEntries(new URLSearchParams(location.search));
const PAUSE_MS = 30;
let board;
let moveCount = 0;

async function openRoom() {
  const room = await joinRoom({
    cluster,
    signaling,
    secret: 'none',
    initial: { cards: {} },
    actions: CARD_ACTIONS,
  });
  return { actions: room.actions, size: () => Object.keys(room.value.cards).length };
}

function openDocument() {
  const doc = new Doc();
  new WebsocketProvider(`ws://${location.host}`, cluster, doc);
  return {
    actions: { addCards: (count) => addCards(doc, count), moveCard: (move) => moveCard(doc, move) },
    size: () => doc.getMap('cards').size,
  };
}

globalThis.bench = {
  async open() {
    board = signaling ? await openRoom() : openDocument();
  },
  addCards: (count) => board.actions.addCards(count),
  size: () => board.size(),
  async move({ moves, cards }) {
    for (const end = moveCount + moves; moveCount < end; moveCount += 1) {
      await board.actions.moveCard(createMove(moveCount, cards));
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
    }
  },
};
