import { joinRoom, type RoomOptions } from '@doyen/webrtc/room';

/** A seat that is not free. `heldUntil` is `null` once it is sold. */
export interface Booking {
  owner: string;
  heldUntil: number | null;
}

const HOLD_MS = 10_000;

type Seats = Record<string, Booking>;

export function joinSeats(
  options: Pick<RoomOptions<Seats, never>, 'signaling' | 'user' | 'wrapTransport'>,
) {
  return joinRoom({
    ...options,
    cluster: 'seats',
    initial: {} as Seats,
    // A replayed hold has a later deadline, which buy() then overwrites. It checks the owner itself.
    overwrite: ['buy'],
    actions: {
      hold(seats, seat: string, call) {
        if (seats[seat]) throw new Error(`Seat ${seat} is taken.`);
        seats[seat] = { owner: call.from.user, heldUntil: call.now + HOLD_MS };
        call.after(HOLD_MS, 'expire', seat);
      },
      buy(seats, seat: string, call) {
        const booking = seats[seat];
        if (booking?.owner !== call.from.user) throw new Error(`You do not hold seat ${seat}.`);
        booking.heldUntil = null;
        call.cancel('expire', seat);
      },
      expire(seats, seat: string, call) {
        if (call.isTimer) delete seats[seat];
      },
    },
  });
}
