// These loads could delay every room in a process. load.mjs describes their fields.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '../until.mjs';
import { BOARD } from './board.mjs';
import { add, inParallel, occupy, sendEmptyUpgrade, visit } from './clients.mjs';
import {
  FILLER,
  Forger,
  hasServer,
  offerCopy,
  STALE_CALL,
  sendLargestPresence,
} from './forgery.mjs';

const USER = 'heavy';
const FINAL = { final: true };
/** Nothing confirms a forged message, so the server gets this long to start working on it. */
const SETTLE_MS = 2000;

export const LOADS = [
  {
    name: 'a room with 30,000 keys opens after 250 small calls',
    full: { keys: 30_000, calls: 250 },
    smoke: { keys: 100, calls: 2 },
    async save({ keys, calls }) {
      const room = await visit('notes', USER);
      await room.actions.createNotes(keys, FINAL);
      for (let index = 0; index < calls; index += 1) await room.actions.editNote(index, FINAL);
    },
    async run({ keys, calls }) {
      const notes = Object.values((await visit('notes', USER)).value.notes);
      assert.equal(notes.length, keys);
      assert.equal(notes.filter((note) => note === 'edited').length, calls);
    },
  },
  {
    name: '24 rooms of 100,000 points open one after another',
    full: { rooms: 24, points: 100_000 },
    async save({ rooms, points }) {
      for (let index = 0; index < rooms; index += 1) {
        const room = await visit(`points${index}`, USER);
        await room.actions.createPoints(points, FINAL);
        await discard(room);
      }
    },
    async run({ rooms, points }) {
      for (let index = 0; index < rooms; index += 1) {
        await occupy(`points${index}`, USER);
        const room = await visit(`points${index}`, USER);
        assert.equal(room.value.points.length, points);
        await discard(room);
      }
    },
  },
  {
    name: 'a client without a login sends 1,200 empty upgrades a second, with the database 10 ms away',
    databaseMs: 10,
    full: { perSecond: 1200, durationMs: 10_000 },
    smoke: { perSecond: 50, durationMs: 100 },
    run: (pace) => repeat(pace, sendEmptyUpgrade),
  },
  {
    name: 'a viewer sends 65 kB that expand to 16 MB',
    full: { bytes: 16_000_000, settleMs: SETTLE_MS },
    smoke: { bytes: 100_000, settleMs: 100 },
    prepare: viewUsedRoom,
    async run({ bytes, settleMs }, forger) {
      forger.sendPacked(STALE_CALL, bytes);
      await sleep(settleMs);
    },
  },
  {
    name: 'a viewer sends 12 MiB in one message',
    full: { bytes: 12 * 2 ** 20 },
    prepare: viewUsedRoom,
    async run({ bytes }, forger) {
      forger.sendWhole(STALE_CALL, bytes);
      await sleep(SETTLE_MS);
    },
  },
  {
    name: 'an unused room is sent a copy that expands to 16 MB',
    full: { bytes: 16_000_000 },
    prepare: viewUnusedRoom,
    async run({ bytes }, forger) {
      forger.sendPacked(await offerCopy(forger, { ...BOARD.initial, points: FILLER }), bytes);
      await sleep(SETTLE_MS);
    },
  },
  {
    name: 'an unused room is sent a 1.5 MB copy with 3,000 deltas',
    full: { keys: 100_000, deltas: 3000, settleMs: SETTLE_MS },
    smoke: { keys: 100, deltas: 3, settleMs: 100 },
    prepare: viewUnusedRoom,
    async run({ keys, deltas, settleMs }, forger) {
      const entries = Array.from({ length: keys }, (_, index) => [`key${index}`, 0]);
      const patches = Array.from({ length: deltas }, (_, index) => ({ notes: { key0: index } }));
      const value = { ...BOARD.initial, notes: Object.fromEntries(entries) };
      forger.sendInParts(await offerCopy(forger, value, patches));
      await sleep(settleMs);
    },
  },
  {
    name: 'one user makes valid 1 MB calls in eight rooms',
    full: { rooms: 8, bytes: 1_000_000, perSecond: 1, durationMs: 6000 },
    prepare: ({ rooms }) => inParallel(rooms, (index) => captureCall(`calls${index}`)),
    async run({ bytes, ...pace }, callers) {
      await repeat(pace, (count) => {
        for (const { forger, message } of callers) {
          const [first] = message.calls;
          const call = { ...first, id: first.id + count, input: FILLER };
          forger.sendInParts({ ...message, calls: [call] }, bytes);
        }
      });
      await sleep(SETTLE_MS);
    },
  },
  {
    name: 'one user sends the largest presence on 60 sockets',
    full: { sockets: 60, perSecond: 60, durationMs: 5000 },
    async prepare({ sockets }) {
      // A room admits only 32 sockets of one user.
      const nodes = await inParallel(sockets, (index) => occupy(`presence${index % 2}`, USER));
      await until(() => nodes.every(hasServer), 'the sockets to be admitted');
      return nodes;
    },
    async run(pace, nodes) {
      await repeat(pace, (count) => {
        for (const node of nodes.filter(hasServer)) sendLargestPresence(node, USER, count + 1);
      });
      await sleep(SETTLE_MS);
    },
  },
  {
    name: 'one user opens 2,000 rooms',
    full: { rooms: 2000, durationMs: 12_000 },
    async run({ rooms, durationMs }) {
      // The server may slow this user down or refuse them, so the load does not wait for its rooms.
      for (let index = 0; index < rooms; index += 1)
        occupy(`many${index}`, USER).catch(() => undefined);
      await sleep(durationMs);
    },
  },
];

/** Frees a page's memory, so that only the server accumulates large rooms. */
async function discard(room) {
  await room.node.leave();
  globalThis.gc();
}

async function viewUsedRoom() {
  await add(await visit('used', 'author'));
  return new Forger(await visit('used', USER));
}

async function viewUnusedRoom() {
  return new Forger(await visit('unused', USER));
}

/**
 * Withholds a page's call, and returns it as a template for valid ones. The page stays silent from
 * then on, so that this process does not spend its time downloading the large inputs again.
 */
async function captureCall(cluster) {
  const room = await visit(cluster, USER);
  await add(room);
  const forger = new Forger(room);
  return new Promise((resolve) => {
    forger.intercept = (message) => {
      if (message.type === 'calls' && message.calls.length > 0) resolve({ forger, message });
      return false;
    };
    add(room).catch(() => undefined);
  });
}

/** Calls `send` at a fixed rate, however slowly the server responds. */
async function repeat({ perSecond, durationMs }, send) {
  const startedAt = performance.now();
  let count = 0;
  for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs = performance.now() - startedAt) {
    for (; count <= (elapsedMs * perSecond) / 1000; count += 1) send(count);
    await sleep(5);
  }
}
