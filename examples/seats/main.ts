// The page's entry module. Its exports are only for the tests, because importing a module that has
// a top-level `await` can throw in WebKit.
import { tabKey } from '@doyen/core/tabs';
import { secretFromUrl } from '@doyen/room';
import { element } from '../common/page.ts';
import { addFaultButtons } from './faults.ts';
import { withOfflineSwitch } from './offline-switch.ts';
import { joinSeats } from './seats.ts';
import { showNotice, showRoom, showSeats } from './view.ts';

// Each tab is a customer, which needs HTTPS or localhost. This key must not be the room's `user`:
// every user has a separate saved copy, so the bookings would be gone once the tabs had closed.
const tab = isSecureContext ? await tabKey() : null;

const secret = secretFromUrl(); // the page's link is now the invitation
element<HTMLAnchorElement>('a[target]').hash = location.hash;

export const seats = await joinSeats({
  secret,
  signaling: `${location.origin.replace('http', 'ws')}/v1`,
  wrapTransport: withOfflineSwitch,
});
export const customer = tab ?? seats.user;

seats.addEventListener('rollback', ({ calls }) => {
  for (const { name, input, fate } of calls)
    if (name === 'buy' && input.customer === customer) showNotice(input.seat, fate);
});

showRoom(seats);
addFaultButtons(seats.node);
showSeats(seats, customer, (seat) =>
  seats.preview[seat]
    ? seats.actions.buy({ seat, customer })
    : seats.actions.hold({ seat, customer }),
);
