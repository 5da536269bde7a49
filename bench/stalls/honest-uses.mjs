// A limit on one user or address could slow these uses down. load.mjs describes their fields.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { WebSocket } from 'ws';
import { median, quantile } from '../statistics.mjs';
import { until } from '../until.mjs';
import { add, inParallel, visit } from './clients.mjs';

const CURSOR_MS = 50;
/** A page limits how many of its calls can be pending. */
const OFFLINE_BATCH = 500;

export const HONEST_USES = [
  {
    name: 'an action, median',
    full: { durationMs: 2000 },
    smoke: { durationMs: 50 },
    prepare: () => visit('alone', 'ann'),
    run: ({ durationMs }, room) => measureLatency(room, durationMs),
  },
  {
    name: 'a call among 30 people with moving cursors on one address, median',
    full: { people: 30, durationMs: 5000 },
    prepare: ({ people }) =>
      inParallel(people, () => visit('class', undefined, { presence: { x: 0, y: 0 } })),
    async run({ people, durationMs }, rooms) {
      const timers = [];
      for (const { presence } of rooms) {
        const move = () => presence.update({ x: Math.random(), y: Math.random() });
        timers.push(setInterval(move, CURSOR_MS));
        // Stagger the updates, because real users do not all move their cursors at the same
        // instant.
        await sleep(CURSOR_MS / people);
      }
      await until(() => rooms[0].presence.others.length === people - 1, 'every cursor');
      return measureLatency(rooms[0], durationMs).finally(() => timers.forEach(clearInterval));
    },
  },
  {
    name: 'a backend opens 200 rooms and makes ten calls in each',
    full: { rooms: 200, calls: 10 },
    async run({ rooms, calls }) {
      const startedAt = performance.now();
      let rejected = 0;
      await inParallel(rooms, async (index) => {
        const room = await visit(`backend${index}`, 'backend');
        for (let confirmed = 0; confirmed < calls; ) {
          try {
            confirmed = await add(room);
          } catch {
            // A final call rejects if the server is so slow that the page considers it lost.
            rejected += 1;
            await until(() => room.status === 'connected', 'the server to return');
          }
        }
      });
      const seconds = secondsSince(startedAt);
      return rejected === 0 ? seconds : `${seconds} (${rejected} calls rejected)`;
    },
  },
  {
    name: '25,000 offline calls are replayed',
    full: { calls: 25_000 },
    async prepare({ calls }) {
      const network = createNetwork();
      const room = await visit('offline', 'ann', { WebSocket: network.WebSocket });
      // An unused room would adopt the page's copy instead of replaying its calls.
      await add(room);
      network.disconnect();
      for (let count = 0; count < calls; count += OFFLINE_BATCH)
        await inParallel(OFFLINE_BATCH, () => room.actions.add());
      return { network, room };
    },
    async run({ calls }, { network, room }) {
      // The page's backoff is random, so the time counts from when its socket has opened.
      await network.reconnect();
      const startedAt = performance.now();
      await until(() => room.status === 'connected', 'the replay');
      assert.equal(await add(room), calls + 2);
      return secondsSince(startedAt);
    },
  },
];

async function measureLatency(room, durationMs) {
  const endsAt = performance.now() + durationMs;
  const times = [];
  do {
    const startedAt = performance.now();
    await add(room);
    times.push(performance.now() - startedAt);
  } while (performance.now() < endsAt);
  return `${median(times).toFixed(1)} ms (p95: ${quantile(times, 0.95).toFixed(1)})`;
}

function secondsSince(startedAt) {
  return `${((performance.now() - startedAt) / 1000).toFixed(1)} s`;
}

/** Returns a `WebSocket` class for one page, with functions that take it offline and back. */
function createNetwork() {
  let isOnline = true;
  let latestSocket;
  let onOpen;
  return {
    WebSocket: class extends WebSocket {
      constructor(...args) {
        super(...args);
        latestSocket = this;
        if (isOnline) this.once('open', () => onOpen?.());
        else queueMicrotask(() => this.terminate());
      }
    },
    disconnect() {
      isOnline = false;
      latestSocket.terminate();
    },
    reconnect() {
      isOnline = true;
      return new Promise((resolve) => {
        onOpen = resolve;
      });
    },
  };
}
