// Runs the README's room and signaling command, with each Chromium behind a home NAT of its own and
// no added latency. A join lasts from loading the guest's script to the answer to its first action.
// A locked phone is hidden for a second, and then frozen, or suspended without a `freeze` event,
// while the others buy four seats a second. A device that has moved is back once it sees a purchase
// made after the move. Every measurement uses a new room.
import { setTimeout } from 'node:timers/promises';
import { chromium } from '../test-support/browsers/programs.mjs';
import { Deployment } from '../test-support/deployment/deployment.mjs';
import {
  canCreateNamespaces,
  coturn,
  iproute2,
  nftables,
} from '../test-support/network/programs.mjs';
import { provide } from '../test-support/programs/program.mjs';
import { row, spread, table } from './statistics.mjs';

/** Gives a new room time to make its guests voters. */
const SETTLE_MS = 2_000;

/** `locked` has positions in the order of joining, so 0 is the host. */
const LOCKS = [
  { name: 'host of two', size: 2, locked: [0] },
  { name: 'guest of two', size: 2, locked: [1] },
  { name: 'host of three', size: 3, locked: [0] },
  { name: 'both guests of three', size: 3, locked: [1, 2] },
  { name: 'host of four', size: 4, locked: [0] },
  { name: 'guest of four', size: 4, locked: [3] },
  { name: 'two guests of four', size: 4, locked: [2, 3] },
];

/** Joining between two homes, locking a phone, and moving to another network. */
export async function run({ isSmoke }) {
  if (!canCreateNamespaces) return console.log('Not measured: this part needs root on Linux.');
  await provide(chromium, coturn, iproute2, nftables);
  const deployment = new Deployment();
  try {
    await deployment.start();
    const devices = [];
    while (devices.length < (isSmoke ? 2 : 4)) devices.push(await deployment.addDevice());
    for (const report of [reportJoins, reportMoves, reportLocks]) {
      await report({ deployment, devices, isSmoke });
      console.log();
    }
  } finally {
    await deployment.close();
  }
}

async function reportJoins(setup) {
  const times = [];
  while (times.length < (setup.isSmoke ? 1 : 7)) {
    await openRoom(setup, 1);
    const startMs = performance.now();
    await joinAsGuest(setup.devices[1]);
    times.push(performance.now() - startMs);
  }
  table(['join', 'median (min–max), ms', 'target'], [['two homes', spread(times), '2,000']]);
}

async function reportMoves(setup) {
  const roles = setup.isSmoke ? ['guest'] : ['guest', 'host'];
  table(['ms until back on a new network', ...roles.map((role) => `${role} of two`), 'target'], []);
  for (const silentMs of setup.isSmoke ? [0] : [0, 6_000]) {
    const cells = [];
    for (const role of roles) {
      const members = await openRoom(setup, 2);
      const [phone, other] = role === 'host' ? members : members.toReversed();
      await phone.move(silentMs);
      cells.push(spread([await other.timePurchaseSeenBy(phone)]));
    }
    row([`old network silent for ${silentMs / 1000} s`, ...cells, '3,000']);
  }
}

async function reportLocks(setup) {
  const ways = setup.isSmoke ? ['suspended'] : ['frozen', 'suspended'];
  table(["others' longest wait after a lock, ms", ...ways, 'target'], []);
  for (const lock of setup.isSmoke ? LOCKS.slice(0, 1) : LOCKS) {
    const cells = [];
    for (const how of ways) cells.push(spread([await timeLock(setup, lock, how)]));
    row([lock.name, ...cells, '4,000']);
  }
}

async function timeLock(setup, { size, locked }, how) {
  const members = await openRoom(setup, size);
  const others = members.filter((_, index) => !locked.includes(index));
  await Promise.all(others.map((device) => device.evaluate('startBuying()')));
  const unlocks = await Promise.all(locked.map((index) => members[index].lock(how)));
  // Keeps buying past the point at which the others notice.
  if (!setup.isSmoke) await setTimeout(4_000);
  const waits = await Promise.all(others.map((device) => device.evaluate('stopBuying()')));
  for (const unlock of unlocks) await unlock();
  return Math.max(...waits);
}

async function openRoom({ deployment, devices, isSmoke }, size) {
  await Promise.all([deployment.startSignaling(), ...devices.map((device) => device.reset())]);
  const [host, ...guests] = devices.slice(0, size);
  const outcome = await host.joinRoom();
  if (outcome !== 'bought') throw new Error(`The host did not get a new room: ${outcome}`);
  for (const guest of guests) await joinAsGuest(guest);
  if (size > 1 && !isSmoke) await setTimeout(SETTLE_MS);
  return [host, ...guests];
}

async function joinAsGuest(device) {
  const outcome = await device.joinRoom();
  if (outcome !== 'Seat taken') throw new Error(`A guest did not reach the host: ${outcome}`);
}
