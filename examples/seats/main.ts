import { join } from '@doyen/core';
import { tabKey } from '@doyen/core/tabs';
import { webrtc } from '@doyen/webrtc';
import { addFaultButtons, withOfflineSwitch } from './faults.ts';
import { openSeats } from './seats.ts';
import { showNotice, showRoom, showSeats } from './view.ts';

const signaling = `${location.origin.replace('http', 'ws')}/v1`;
const transport = withOfflineSwitch(webrtc({ signaling }));
// The tab's key survives reloads, so a visitor keeps their seats. It needs HTTPS or localhost.
const identity = isSecureContext ? { id: await tabKey() } : {};
export const node = await join({ cluster: 'seats', transport, ...identity });
export const seats = openSeats(node);

seats.addEventListener('rollback', ({ calls }) => {
  const bought = calls.filter(({ name }) => name === 'buy').map(({ input }) => String(input));
  // A call that was in flight when the network failed may have succeeded on both sides.
  const lost = bought.filter(
    (seat) => seats.value[seat]?.owner !== node.id || seats.value[seat].heldUntil,
  );
  showNotice(lost);
});

showRoom(node);
addFaultButtons(node);
await seats.ready();
showSeats(seats, node.id, (seat) =>
  seats.value[seat] ? seats.actions.buy(seat) : seats.actions.hold(seat),
);
