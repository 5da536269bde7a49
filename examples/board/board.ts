import { joinRoom } from '@doyen/webrtc/room';
import {
  type Card,
  type Edge,
  initial,
  type Options,
  type Point,
  type Positions,
} from './model.ts';

export const joinBoard = (options: Options, name: string) =>
  joinRoom({
    ...options,
    initial, // cards and edges, each keyed by id
    presence: { name, cursor: null as Point | null, drag: {} as Positions },
    overwrite: ['rename', 'move', 'connect', 'remove'],
    actions: {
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
