import type { Room } from '@doyen/room';
import type { Replicated } from '@doyen/room/replicated';
import { attempt, element } from '../common/page.ts';
import type { Booking } from './seats.ts';

const SEATS = [...'ABCD'].flatMap((row) => [...'123456'].map((column) => row + column));
const UNREACHABLE = ' Others cannot be reached: they are offline, or a network blocks WebRTC.';

export function showRoom(room: Pick<Room<unknown>, 'node' | 'unreachable' | 'subscribe'>): void {
  const { node } = room;
  const render = () => {
    const { current, isSelf } = node.leadership;
    const count = node.members.filter(({ status }) => status === 'alive').length;
    const role = isSelf ? 'This tab is the host.' : 'This tab is a guest.';
    const line = element('#status');
    line.textContent = `${current ? role : 'Choosing a host…'} ${count} in the room.`;
    if (room.unreachable > 0) line.append(UNREACHABLE);
    line.dataset['leader'] = String(isSelf);
    document.title = `${isSelf ? 'Host' : 'Guest'} · Seat booking`;
  };
  for (const type of ['memberjoin', 'memberleave', 'membersuspect', 'memberalive'] as const)
    node.addEventListener(type, render);
  node.leadership.addEventListener('change', render);
  room.subscribe(render);
  render();
}

export function showSeats(
  seats: Replicated<Record<string, Booking>>,
  self: string,
  onPick: (seat: string) => Promise<void>,
): void {
  const buttons = new Map(SEATS.map((seat) => [seat, document.createElement('button')]));
  const describe = (seat: string): [state: string, label: string] => {
    const booking = seats.preview[seat];
    if (!booking) return ['free', 'Free'];
    const { owner, heldUntil } = booking;
    // A hold shows immediately, but a purchase only once it is committed.
    if (!heldUntil && seats.value[seat]?.heldUntil !== null) return ['pending', 'Wait…'];
    if (!heldUntil) return owner === self ? ['yours', 'Yours'] : ['sold', 'Sold'];
    const left = `${Math.max(0, Math.ceil((heldUntil - seats.now) / 1000))}s`;
    return owner === self ? ['holding', `Buy ${left}`] : ['held', `Held ${left}`];
  };
  const render = () => {
    for (const [seat, button] of buttons) {
      const [state, label] = describe(seat);
      const text = `${seat}\n${label}`;
      if (button.textContent !== text) button.textContent = text;
      button.className = state;
      // Unlike `disabled`, this keeps the keyboard focus between holding and buying.
      button.ariaDisabled = String(state !== 'free' && state !== 'holding');
    }
  };
  for (const [seat, button] of buttons) {
    button.id = seat;
    button.onclick = () => {
      if (button.ariaDisabled !== 'true') attempt(() => onPick(seat));
    };
  }
  element('#seats').replaceChildren(...buttons.values());
  element('#status').dataset['status'] = 'ready';
  seats.subscribe(render);
  // Keeps the countdowns running.
  setInterval(render, 250);
}

export function showNotice(seat: string, fate: 'rejected' | 'restored'): void {
  const textContent =
    fate === 'rejected'
      ? `Your purchase of ${seat} was undone: someone else took it while the room was split.`
      : `Your purchase of ${seat} went through after all.`;
  element('#notice').append(Object.assign(document.createElement('p'), { textContent }));
}
