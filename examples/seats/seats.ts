import type { DoyenNode } from '@doyen/core';
import { replicated } from '@doyen/core/replicated';

/** A seat that is not free. `heldUntil` is `null` once it is sold. */
export interface Booking {
  owner: string;
  heldUntil: number | null;
}

const HOLD_MS = 10_000;

export function openSeats(node: DoyenNode) {
  const empty: Record<string, Booking> = {};
  return replicated(node, 'seats', empty, {
    actions: {
      hold(seats, seat: string, call) {
        if (seats[seat]) throw new Error(`Seat ${seat} is taken.`);
        seats[seat] = { owner: call.from.id, heldUntil: call.now + HOLD_MS };
        call.after(HOLD_MS, 'expire', seat);
      },
      buy(seats, seat: string, call) {
        const booking = seats[seat];
        if (booking?.owner !== call.from.id) throw new Error(`You do not hold seat ${seat}.`);
        booking.heldUntil = null;
      },
      // Timers cannot be canceled, so check that the seat has not been sold in the meantime.
      expire(seats, seat: string, call) {
        const heldUntil = seats[seat]?.heldUntil;
        if (heldUntil && heldUntil <= call.now) delete seats[seat];
      },
    },
  });
}
