import { setTimerWorker } from '@doyen/core/tabs';
import { joinRoom } from '@doyen/room';
import { COUNTER } from '../../node-room/counter.mjs';
import { Activity } from '../../quiet/activity.mjs';
import { KEEPALIVE_MS } from '../../quiet/times.mjs';

const { port, cluster } = Object.fromEntries(new URLSearchParams(location.search));
const server = `ws://127.0.0.1:${port}/rooms`;
const activity = new Activity();
let room;
let timerGapMs = 0;

globalThis.bench = {
  async socket() {
    const socket = new WebSocket(server);
    await new Promise((resolve) => socket.addEventListener('open', resolve));
    setInterval(() => socket.send('ping'), KEEPALIVE_MS);
  },
  async room(hasWorker = true) {
    if (!hasWorker) setTimerWorker(false);
    const access = { server, user: 'tab', token: () => 'tab' };
    room = await joinRoom({
      ...COUNTER,
      ...access,
      cluster,
      WebSocket: activity.watchSockets(WebSocket),
    });
    await room.actions.add();
  },
  watch(size) {
    activity.watchRoom(room, size);
    chainTimers();
  },
  activity: () => activity.take(),
  timerGapMs: () => timerGapMs,
  isCurrent: (count) => room.status === 'connected' && room.value.count === count,
  act: () => room.actions.add(undefined, { final: true }),
};

/** The control: these timers fire once a minute if the page is fully throttled. */
function chainTimers() {
  const setAt = performance.now();
  setTimeout(() => {
    timerGapMs = performance.now() - setAt;
    chainTimers();
  }, 1000);
}
