// A room with a `server` and no `signaling`, beside a minimal Durable Object that saves and
// broadcasts. Both run in one workerd, behind a proxy that makes each round trip 100 ms. Every
// visitor is a device with its own socket, and all of them share this process, so a crowd's
// times mostly measure this client and are upper bounds.
//
// An action is timed until it is confirmed, and a deploy kills workerd but keeps its storage. A
// crowd has settled once all its visitors are `connected` and see each other `online`. The minimal
// object has no presence, so it settles with its last action.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { KEEPALIVE_MS, SETTLE_MS } from './quiet/times.mjs';
import { startEdge } from './server/edge.mjs';
import { visitMinimal, visitRoom } from './server/visitors.mjs';
import { median, row, spread, table } from './statistics.mjs';
import { until } from './until.mjs';

const CONTENDERS = { 'minimal object': visitMinimal, 'durableRoom()': visitRoom };
const RTT_MS = 100;
const FULL = {
  samples: 3,
  actions: 20,
  devices: 16,
  crowd: 30,
  restMs: 12_000,
  settleMs: SETTLE_MS,
  idleMs: KEEPALIVE_MS,
};
const SMOKE = {
  samples: 1,
  actions: 2,
  devices: 2,
  crowd: 3,
  restMs: 200,
  settleMs: 200,
  idleMs: 500,
};

/** The latency and the cost of a room's Durable Object. */
export async function run({ isSmoke }) {
  const edge = await startEdge(RTT_MS);
  try {
    for (const measure of [measureActions, measureIdle, measureCrowd]) {
      await measure(edge, isSmoke ? SMOKE : FULL);
      console.log();
    }
  } finally {
    await edge.close();
  }
}

async function measureActions(edge, { actions, restMs }) {
  table(['ms per action', ...Object.keys(CONTENDERS), 'ratio'], []);
  const rooms = await Promise.all(Object.values(CONTENDERS).map((visit) => fill(edge, visit, 4)));
  await rest(rooms, restMs / 4);
  await compareActions('4 devices', rooms, actions);
  await deploy(edge, rooms);
  await rest(rooms, restMs);
  await compareActions('after a deploy', rooms, actions);
  await leave(edge, rooms.flat());
}

/** The contenders alternate, so that changes in the machine's load affect both. */
async function compareActions(label, rooms, count) {
  const times = rooms.map(() => []);
  for (let turn = 0; turn < count; turn += 1) {
    for (const [index, visitors] of rooms.entries()) {
      const startedAt = performance.now();
      await visitors[turn % visitors.length].buy(randomUUID());
      times[index].push(performance.now() - startedAt);
      await sleep(RTT_MS);
    }
  }
  const [baseline, own] = times.map(median);
  row([label, ...times.map((each) => spread(each)), `${(own / baseline).toFixed(2)}×`]);
}

async function measureIdle(edge, plan) {
  table([`${plan.devices} idle devices`, 'messages to the object a minute', 'after a deploy'], []);
  for (const [name, visit] of Object.entries(CONTENDERS)) {
    const visitors = await fill(edge, visit, plan.devices);
    // These visitors have no timers, so waiting longer would only lengthen the run.
    const own = visit === visitMinimal ? { ...SMOKE, samples: plan.samples } : plan;
    const before = await sampleIdle(edge, visitors, own);
    await deploy(edge, [visitors]);
    row([name, before, await sampleIdle(edge, visitors, own)]);
    await leave(edge, visitors);
  }
}

async function sampleIdle(edge, visitors, { samples, settleMs, idleMs }) {
  // After a deploy, the room is not quiet until everyone has reconnected.
  await rest([visitors], 2 * RTT_MS);
  await rest([visitors], settleMs);
  const rates = [];
  while (rates.length < samples) {
    const before = await edge.received();
    const startedAt = performance.now();
    await sleep(idleMs);
    const count = (await edge.received()) - before;
    rates.push((60_000 * count) / (performance.now() - startedAt));
  }
  return spread(rates);
}

async function measureCrowd(edge, { samples, crowd }) {
  const times = ['ms until the last action', 'ms until settled', 'ms of client work'];
  const columns = [...times, 'messages', 'suspicions'];
  table([`${crowd} visitors at once`, ...columns], []);
  const results = Object.entries(CONTENDERS).map(([name, visit]) => ({ name, visit, runs: [] }));
  for (let round = 0; round < samples; round += 1)
    for (const { visit, runs } of results) runs.push(await arrive(edge, visit, crowd));
  for (const { name, runs } of results)
    row([name, ...columns.map((_, column) => spread(runs.map((cells) => cells[column])))]);
}

async function arrive(edge, visit, size) {
  const before = await edge.received();
  const startedAt = performance.now();
  const loop = performance.eventLoopUtilization();
  const visitors = await fill(edge, visit, size);
  const servedMs = performance.now() - startedAt;
  // Real visitors have a processor each. Here they take turns, which the other times include.
  const busyMs = performance.eventLoopUtilization(loop).active;
  await rest([visitors], 0);
  const settledMs = performance.now() - startedAt;
  const messages = (await edge.received()) - before;
  const suspicions = visitors.reduce((sum, visitor) => sum + visitor.suspicions, 0);
  await leave(edge, visitors);
  return [servedMs, settledMs, busyMs, messages, suspicions];
}

/** Opens a new room, in which every visitor buys a seat on arrival. */
async function fill(edge, visit, size) {
  const room = randomUUID();
  const visitors = [];
  const enter = async (_, index) => {
    const visitor = await visit(edge.url, room, `user${index}`);
    await visitor.buy(`seat${index}`);
    visitors.push(visitor);
  };
  const deadline = until(() => visitors.length === size, `${size} visitors to buy their seats`);
  await Promise.all([deadline, ...Array.from({ length: size }, enter)]);
  return visitors;
}

async function deploy(edge, rooms) {
  await edge.deploy();
  await Promise.all(rooms.flat().map((visitor) => visitor.reconnect?.()));
}

async function rest(rooms, ms) {
  await sleep(ms);
  const isSettled = (visitors) => visitors.every((each) => each.isSettled(visitors.length));
  await until(() => rooms.every(isSettled), 'every visitor to be connected and see the others');
}

async function leave(edge, visitors) {
  await Promise.all(visitors.map((visitor) => visitor.leave()));
  // Goodbyes that are still queued would count toward the next measurement.
  await until(async () => {
    const before = await edge.received();
    await sleep(2 * RTT_MS);
    return before === (await edge.received());
  }, 'the object to fall silent');
}
