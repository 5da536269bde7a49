/** The room that the Worker and its visitors share. */
export const seats = {
  initial: { owners: {} },
  actions: {
    buy(draft, seat, call) {
      if (draft.owners[seat]) throw new Error('Taken');
      draft.owners[seat] = call.from.user;
    },
  },
};
