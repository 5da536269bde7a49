import { CARD_ACTIONS } from '../boards/cards.mjs';

export const COUNTER = {
  initial: { count: 0 },
  actions: {
    ...CARD_ACTIONS,
    add: (draft) => ++draft.count,
  },
};
