// The page's entry module.
import { joinRoom } from '@doyen/room';
import { cinema } from './cinema.js';

const token = location.hash.slice(1);
const origin = location.origin.replace('http', 'ws');
addEventListener('hashchange', () => location.reload()); // another user's link

const DENIED = 'This link is not valid. Ask for a new one.';
const seats = document.querySelector('#seats');
const show = (id, text) => document.getElementById(id).replaceChildren(text);

const room = await joinRoom({
  ...cinema,
  cluster: 'cinema',
  server: `${origin}/rooms`,
  signaling: `${origin}/v1`,
  secret: 'none', // both servers check the token and the room
  token: () => token,
  user: token.split('.')[0] || 'guest', // must be the user that authorize returns
}).catch((error) => {
  show('status', error.code === 'access-denied' ? DENIED : error.message);
  throw error;
});

for (const seat of ['A1', 'A2', 'A3', 'A4', 'B1', 'B2', 'B3', 'B4']) {
  const onclick = () => room.actions.buy(seat).catch(({ message }) => show('error', message));
  seats.append(Object.assign(document.createElement('button'), { id: seat, onclick }));
}

function render() {
  show('status', `You are ${room.user} (${room.status}). Online: ${room.online.join(', ')}`);
  for (const button of seats.querySelectorAll('button')) {
    const owner = room.preview.sold[button.id];
    button.textContent = `${button.id}: ${owner ?? 'free'}`;
    button.disabled = owner !== undefined;
  }
}

function shutOut(message) {
  seats.remove();
  show('error', message);
}

room.subscribe(render);
room.addEventListener('rollback', ({ calls }) => {
  for (const { input, fate } of calls)
    if (fate === 'rejected') show('error', `Seat ${input} went to someone else.`);
});
room.node.addEventListener('fault', ({ code, message }) => {
  // A device that has a copy gets this fault instead of a rejection.
  if (code === 'access-denied') shutOut(DENIED);
  else console.warn(message);
});
room.node.addEventListener('statechange', async ({ error }) => {
  if (error?.code !== 'removed') return;
  shutOut('You have been removed.');
  await room.forget();
});
