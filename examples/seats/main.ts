import { tabKey } from '@doyen/core/tabs';
import { addFaultButtons } from './faults.ts';
import { withOfflineSwitch } from './offline-switch.ts';
import { joinSeats } from './seats.ts';
import { showNotice, showRoom, showSeats } from './view.ts';

export const seats = await joinSeats({
  signaling: `${location.origin.replace('http', 'ws')}/v1`,
  // By default a browser is one user. Here each tab is a customer, which needs HTTPS or localhost.
  ...(isSecureContext && { user: await tabKey() }),
  wrapTransport: withOfflineSwitch,
});

seats.addEventListener('rollback', ({ calls }) => {
  for (const { name, input, fate } of calls) if (name === 'buy') showNotice(input, fate);
});

showRoom(seats.node);
addFaultButtons(seats.node);
showSeats(seats, (seat) =>
  seats.preview[seat] ? seats.actions.buy(seat) : seats.actions.hold(seat),
);
