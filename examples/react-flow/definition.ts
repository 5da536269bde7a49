import { defineRoom } from '@doyen/room';
import type { Card, Content, Edge, Positions, State } from './model.ts';

const initial: State = { isSeeded: false, cards: {}, edges: {} }; // each keyed by id

export const definition = defineRoom({
  initial,
  overwrite: ['seed', 'rename', 'move', 'connect', 'remove'],
  actions: {
    seed(draft, content: Content) {
      if (!draft.isSeeded) Object.assign(draft, content, { isSeeded: true });
    },
    add({ cards }, card: Card, call) {
      cards[call.id] = card;
    },
    rename({ cards }, { id, title }: { id: string; title: string }) {
      if (cards[id]) cards[id].title = title;
    },
    move({ cards }, positions: Positions) {
      for (const [id, to] of Object.entries(positions)) if (cards[id]) cards[id].position = to;
    },
    connect({ cards, edges }, { source, target }: Edge) {
      if (cards[source] && cards[target]) edges[`${source}>${target}`] = { source, target };
    },
    remove({ cards, edges }, ids: string[]) {
      for (const id of ids) delete cards[id];
      for (const [id, { source, target }] of Object.entries(edges))
        if (ids.includes(id) || !cards[source] || !cards[target]) delete edges[id];
    },
  },
});
