import { COUNTER } from '../node-room/counter.mjs';

/** Every room has this definition. Its actions generate their data, so the calls stay small. */
export const BOARD = {
  initial: { ...COUNTER.initial, notes: {}, points: [] },
  actions: {
    ...COUNTER.actions,
    createNotes(draft, length) {
      const entries = Array.from({ length }, (_, index) => [`note${index}`, 'x'.repeat(85)]);
      draft.notes = Object.fromEntries(entries);
    },
    editNote(draft, index) {
      draft.notes[`note${index}`] = 'edited';
    },
    createPoints(draft, length) {
      draft.points = Array.from({ length }, (_, index) => ({ x: index % 1000, y: index % 997 }));
    },
  },
};
