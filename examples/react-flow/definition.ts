import { defineRoom } from '@doyen/room';
import type { Card, Content, Edge, Positions, Rename, State } from './model.ts';

const initial: State = { isSeeded: false, cards: {}, edges: {} }; // each keyed by id

export const definition = defineRoom({
  initial,
  // These decide for themselves what a merge keeps, and throw to tell the caller what it does not.
  overwrite: ['seed', 'rename', 'move', 'connect', 'remove'],
  actions: {
    seed(draft, content: Content) {
      if (!draft.isSeeded) Object.assign(draft, content, { isSeeded: true });
    },
    add({ cards }, { title, position: { x, y } }: Card, call) {
      // Two people who are apart pick the same free spot.
      const column = Object.values(cards).filter((card) => Math.abs(card.position.x - x) < 180);
      while (column.some((card) => Math.abs(card.position.y - y) < 60)) y += 72;
      cards[call.id] = { title, position: { x, y } };
    },
    rename({ cards }, { id, title, was }: Rename, { firstRunAt: at, from, isReplay }) {
      const card = cards[id];
      if (!card) throw new Error(`Your title “${title}” was undone, because its card is gone.`);
      if (card.title === title) return;

      // A call that waited out a short outage is not a replay, but it has missed a change too.
      const isLate = isReplay ? at < (card.renamed?.at ?? 0) : card.title !== (was ?? card.title);
      if (isLate)
        throw new Error(`Your title “${title}” was undone, because there is a newer one.`);
      card.renamed = { at, by: from.user, was: was ?? card.title };
      card.title = title;
    },
    move({ cards }, positions: Positions, { firstRunAt: movedAt, isReplay }) {
      for (const [id, position] of Object.entries(positions)) {
        const card = cards[id];
        const isOutdated = isReplay && movedAt < (card?.movedAt ?? 0);
        if (card && !isOutdated) Object.assign(card, { position, movedAt });
      }
    },
    connect({ cards, edges }, { source, target }: Edge) {
      if (source === target) throw new Error('A card cannot point to itself.');
      if (!cards[source] || !cards[target])
        throw new Error('Your arrow was undone, because one of its cards is gone.');
      edges[`${source}>${target}`] = { source, target };
    },
    remove(draft, ids: string[], { firstRunAt, isReplay }) {
      const { cards, edges } = draft;
      for (const id of ids) {
        const { title, renamed } = cards[id] ?? {};
        if (isReplay && renamed && renamed.at > firstRunAt)
          throw new Error(`Your deletion was undone, because “${title}” was renamed later.`);
        if (renamed && isReplay)
          draft.removedApart = [...(draft.removedApart ?? []), id].slice(-100);
        delete cards[id];
      }
      for (const [id, { source, target }] of Object.entries(edges))
        if (ids.includes(id) || !cards[source] || !cards[target]) delete edges[id];
    },
  },
});
