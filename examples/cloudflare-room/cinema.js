// The pages and the Durable Object both run this file.
import { defineRoom } from '@doyen/room';

export const cinema = defineRoom({
  initial: { sold: {} },
  actions: {
    buy(draft, seat, call) {
      if (Object.hasOwn(draft.sold, seat)) throw new Error('Seat taken');
      draft.sold[seat] = call.from.user;
    },
  },
});
