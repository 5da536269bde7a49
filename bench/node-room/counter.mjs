export const COUNTER = {
  initial: { count: 0 },
  actions: {
    add: (draft) => ++draft.count,
    setNotes(draft, notes) {
      draft.notes = notes;
    },
  },
};
