// @ts-check
// Rooms: bursts of calls on simulated devices, and a real server's memory and CPU time.
import { mkdtempSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { simulate } from '@doyen/core/testing';
import { joinRoom } from '@doyen/room';
import { replicated } from '@doyen/room/replicated';
import { WebSocket } from 'ws';
import { heapBytes } from '../../test-support/heap.mjs';
import { startProcess } from '../node-room/process.mjs';
import { row, table } from '../statistics.mjs';
import { cpuMs, printRatios, sizesOf } from './ratios.mjs';
import { BOARD, cardOf, listOf, pointOf } from './room-board.mjs';

/** @typedef {import('./ratios.mjs').Options} Options */
/** @typedef {Awaited<ReturnType<typeof openDevices>>} Devices */
/** @typedef {Awaited<ReturnType<typeof startServer>>} Server */
/** @typedef {Devices['guest']['actions']} Actions */

/** @param {Options} options */
export async function run(options) {
  await printRatios('Bursts of calls, beside as many plain ones', bursts(options), options);

  const directory = mkdtempSync(path.join(os.tmpdir(), 'doyen-growth-'));
  try {
    await printMemory(directory, options);
    await printRatios("A server's CPU time, beside JSON", serverWork(directory, options), options);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** @param {Options} options */
function* bursts(options) {
  /** @type {(count: number, call: (actions: Actions, at: number) => Promise<void>) => (devices: Devices) => Promise<void>} */
  const burst = (count, call) => (devices) =>
    devices.drive(Promise.all(listOf(count, (at) => call(devices.guest.actions, at))));
  /** @type {(work: (devices: Devices) => Promise<void>) => () => Promise<number>} */
  const timed = (work) => async () => {
    const devices = await openDevices();
    return cpuMs(() => work(devices));
  };

  for (const count of sizesOf(400, options)) {
    const paste = burst(count, ({ addCards }, at) => addCards(Object.fromEntries([cardOf(at)])));
    const rendered = timed((devices) => {
      devices.guest.subscribe(() => devices.guest.preview);
      return paste(devices);
    });
    yield { name: `${count} cards, rendering \`preview\``, bare: timed(paste), doyen: rendered };
  }

  for (const count of sizesOf(200, options)) {
    const plain = burst(count, (actions) => actions.count());
    const timers = burst(count, ({ countLater }) => countLater(3_600_000));
    yield { name: `${count} timers`, bare: timed(plain), doyen: timed(timers) };

    const points = burst(count, ({ addItem }, at) => addItem(pointOf(at)));
    const merged = timed(async (devices) => {
      const { sim, host, guest } = devices;
      sim.net.partition([['n3']]);
      await sim.run(10_000);
      await devices.drive(Promise.all(listOf(count, () => host.actions.count())));
      await points(devices);
      sim.net.heal();
      await sim.runUntil(() => host.value.items.length === count && guest.pending === 0);
    });
    const joined = timed(async (devices) => {
      await plain(devices);
      await points(devices);
    });
    yield { name: `${count} calls on each side of a merge`, bare: joined, doyen: merged };
  }
}

async function openDevices() {
  const sim = simulate({ seed: 1 });
  /** @param {string} id */
  const open = (id) => replicated(sim.node(id), 'board', BOARD.initial, { actions: BOARD.actions });
  /** @param {Promise<unknown>} work */
  async function drive(work) {
    let isSettled = false;
    void Promise.allSettled([work]).then(() => (isSettled = true));
    await sim.runUntil(() => isSettled);
    await work;
  }

  await drive(Promise.all(sim.ids.map((id) => open(id).ready())));
  await sim.run(3000);
  return { sim, drive, host: open('n1'), guest: open('n3') };
}

/**
 * @param {Options} options
 * @returns {[name: string, fill: (actions: Actions) => Promise<unknown>][]}
 */
function shapesOf({ isSmoke }) {
  const scale = isSmoke ? 0.01 : 1;
  /** @type {(count: number) => (actions: Actions) => Promise<unknown>} */
  const cards = (count) => (actions) => actions.addCards(Object.fromEntries(listOf(count, cardOf)));
  const emptyArrays = listOf(325_000 * scale, () => []);
  return [
    ['0.1 MB of cards', cards(1000 * scale)],
    ['1 MB of cards', cards(10_000 * scale)],
    ['1 MB of points', ({ addItem }) => addItem(listOf(100_000 * scale, pointOf))],
    [
      '3.9 MB of empty arrays',
      async ({ addItem }) => {
        for (let count = 0; count < 4; count += 1) await addItem(emptyArrays);
      },
    ],
  ];
}

/**
 * @param {string} directory
 * @param {Options} options
 */
async function printMemory(directory, options) {
  console.log("\n### A server's memory for one room\n");
  table(['', '`JSON.parse()`, MB', 'filled', 'loaded from storage', 'cleared'], []);

  for (const [name, fill] of shapesOf(options).slice(1, options.isSmoke ? 2 : undefined)) {
    let text = '';
    const [filled] = await measureMemory(directory, name, [
      async (room) => {
        await fill(room.actions);
        text = JSON.stringify(room.value);
      },
    ]);
    const later = await measureMemory(directory, name, [
      () => undefined,
      (room) => room.actions.clear(),
    ]);

    const parsedBytes = weighParsed(text);
    const ratios = [filled ?? 0, ...later].map((bytes) => `${(bytes / parsedBytes).toFixed(1)} ×`);
    row([name, (parsedBytes / 1e6).toFixed(1), ...ratios]);
  }
}

/** @param {string} text */
function weighParsed(text) {
  const before = heapBytes().bytes;
  const copies = listOf(3, () => JSON.parse(text));
  return (heapBytes().bytes - before) / copies.length;
}

/**
 * Opens a room on a new server, and returns the bytes that it takes after each step.
 *
 * @param {string} directory
 * @param {string} name
 * @param {((room: Awaited<ReturnType<Server['visit']>>) => unknown)[]} steps
 */
async function measureMemory(directory, name, steps) {
  const server = await startServer(directory);
  try {
    // The first room also pays for compiling the code.
    await (await server.visit('warm-up')).actions.count();
    const before = await server.ask('memory');
    const room = await server.visit(name);
    const sizes = [];
    for (const step of steps) {
      await step(room);
      await sleep(SETTLE_MS);
      sizes.push((await server.ask('memory')) - before);
    }
    return sizes;
  } finally {
    await server.end();
  }
}

/**
 * @param {string} directory
 * @param {Options} options
 */
async function* serverWork(directory, options) {
  const server = await startServer(directory);
  /** @type {(work: () => Promise<unknown>) => () => Promise<number>} */
  const timed = (work) => async () => {
    const before = await server.ask('cpu');
    await work();
    return (await server.ask('cpu')) - before;
  };

  try {
    for (const [at, [name, fill]] of shapesOf(options)
      .slice(0, options.isSmoke ? 1 : 3)
      .entries()) {
      const cluster = `room-${at}`;
      const room = await server.visit(cluster);
      await fill(room.actions);
      const bare = () => cpuMs(() => JSON.parse(JSON.stringify(room.value)));

      const act = timed(async () => {
        for (let count = 0; count < 20; count += 1) await room.actions.count();
      });
      yield { name: `20 actions beside ${name}`, bare, doyen: act };
      const join = timed(async () => (await server.visit(cluster)).node.leave());
      yield { name: `Joining ${name}`, bare, doyen: join };
      const read = timed(() => server.ask(`read ${cluster}`));
      yield { name: `\`read()\` of ${name}`, bare, doyen: read };
    }
  } finally {
    await server.end();
  }
}

/** @param {string} directory */
async function startServer(directory) {
  const script = new URL('room-server.mjs', import.meta.url);
  const child = await startProcess(script, { DIRECTORY: directory });
  const access = { server: `ws://127.0.0.1:${child.port}/rooms`, WebSocket, persist: false };
  /** @type {(() => Promise<void>)[]} */
  const leaves = [];
  return {
    /** @type {(command: string) => Promise<number>} */
    ask: async (command) => (await child.ask(command)).result,
    /** @param {string} cluster */
    async visit(cluster) {
      const room = await joinRoom({ ...BOARD, ...access, cluster });
      // Loading a large room can take long enough for a fault, which would be logged.
      room.node.addEventListener('fault', () => undefined);
      leaves.push(() => room.node.leave());
      return room;
    },
    async end() {
      await Promise.all(leaves.map((leave) => leave()));
      await child.end();
    },
  };
}

/** Long enough for the step that follows a large change. */
const SETTLE_MS = 400;
