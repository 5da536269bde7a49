// The CPU time of all of Chromium's processes, with each member in its own browser context. The
// setups alternate, and each round's room is divided by that round's silent mesh. The room uses
// `signaling`, so it keeps its heartbeats. quiet.mjs measures rooms that rest.
import { setTimeout as sleep } from 'node:timers/promises';
import { createSignalingServer } from '@doyen/signaling/node';
import { spread, table } from './statistics.mjs';
import { launchBrowser } from './tabs/browser.mjs';
import { openSite } from './tabs/site.mjs';
import { until } from './until.mjs';

const FULL = { runs: 3, size: 8, settleMs: 20_000, windowMs: 20_000 };
const SMOKE = { runs: 1, size: 2, settleMs: 0, windowMs: 200 };
const COLUMNS = ['% of a core', '× a silent mesh', 'sends per member and second', 'timers'];

/** Compares an idle room with a full mesh of data channels that carry nothing. */
export async function run({ isSmoke, isSmall }) {
  const options = isSmoke ? SMOKE : { ...FULL, ...(isSmall && { windowMs: 10_000 }) };
  const site = await openSite();
  const signaling = createSignalingServer({ origins: [new URL(site.url('idle-room')).origin] });
  const { port } = await signaling.listen({ port: 0 });
  const url = site.url('idle-room', { signaling: `ws://127.0.0.1:${port}/v1` });
  const meshes = [];
  const rooms = [];
  try {
    for (let turn = 0; turn < options.runs; turn += 1) {
      meshes.push(await measure(url, connectMesh, options));
      rooms.push(await measure(url, connectRoom, options));
    }
  } finally {
    await signaling.close();
    await site.close();
  }
  const cells = (results) =>
    [
      results.map(({ percent }) => percent),
      results.map(({ percent }, turn) => percent / meshes[turn].percent),
      results.map(({ sends }) => sends),
      results.map(({ timers }) => timers),
    ].map((values) => spread(values, 1));
  table(
    [`${options.size} idle devices`, ...COLUMNS],
    [
      ['a silent mesh', ...cells(meshes)],
      ['`joinRoom()`', ...cells(rooms)],
    ],
  );
}

async function measure(url, connect, { size, settleMs, windowMs }) {
  const browser = await launchBrowser();
  try {
    const devices = [];
    while (devices.length < size) devices.push(await browser.openDevice(url));
    await connect(devices);
    for (const device of devices)
      await until(() => device.evaluate((all) => globalThis.bench.linkCount() === all, size - 1));
    await sleep(settleMs);
    const before = await totalCounts(devices);
    const beforeMs = await browser.cpuMs();
    await sleep(windowMs);
    const percent = (100 * ((await browser.cpuMs()) - beforeMs)) / windowMs;
    const after = await totalCounts(devices);
    const rate = (name) => (1000 * (after[name] - before[name])) / windowMs / size;
    return { percent, sends: rate('sends'), timers: rate('timers') };
  } finally {
    await browser.close();
  }
}

async function connectMesh(devices) {
  for (const [index, caller] of devices.entries()) {
    for (const callee of devices.slice(index + 1)) {
      const offer = await caller.evaluate(() => globalThis.bench.describe());
      const answer = await callee.evaluate((remote) => globalThis.bench.describe(remote), offer);
      await caller.evaluate((remote) => globalThis.bench.accept(remote), answer);
    }
  }
}

async function connectRoom(devices) {
  for (const device of devices) await device.evaluate(() => globalThis.bench.room());
}

async function totalCounts(devices) {
  const all = await Promise.all(devices.map((one) => one.evaluate(() => globalThis.bench.counts)));
  return all.reduce((a, b) => ({ sends: a.sends + b.sends, timers: a.timers + b.timers }));
}
