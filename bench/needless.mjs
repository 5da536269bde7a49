// Needless failovers among two and three browsers: how often a fault that passes by itself starts
// another job. The setup and the rivals with a heartbeat are those of failover.mjs.
//
// Samples are independent. Each has new pages and one fault, at a random point between heartbeats.
// Each contender has its own browsers, and loses its own packets.
import { setTimeout as sleep } from 'node:timers/promises';
import { canCreateNamespaces } from '../test-support/network/programs.mjs';
import { WITH_HEARTBEAT } from './failover/contenders.mjs';
import { withDevices } from './failover/devices.mjs';
import { row, table } from './statistics.mjs';

const SIZES = [3, 2];
const STALL_MS = 2500;
/** A fault starts at a random time within this period, which is that of the heartbeats. */
const PHASE_MS = 1000;

// `gapMs` separates the contenders' faults, because a stalled page keeps a core busy.
const FAULTS = [
  { title: 'a guest is offline for 5 s', run: (room) => losePackets(anyOf(room.guests), 1, 5000) },
  { title: 'the host is offline for 3 s', run: (room) => losePackets(room.host, 1, 3000) },
  { title: 'the host is offline for 5 s', run: (room) => losePackets(room.host, 1, 5000) },
  {
    title: 'the host loses 20% of its packets for 15 s',
    run: (room) => losePackets(room.host, 0.2, 15_000),
  },
  {
    title: 'the host stalls for 2.5 s',
    run: (room) => stall(room.host),
    gapMs: STALL_MS + PHASE_MS,
  },
];
const CASES = SIZES.flatMap((size) => FAULTS.map((fault) => ({ size, fault })));

// Retransmissions back off, so a timeout can still expire seconds after the fault has ended.
const FULL_PLAN = { cases: CASES, samples: 10, restMs: 3000, aftermathMs: 6000 };
const SMALL_PLAN = { ...FULL_PLAN, samples: 3 };
const SMOKE_PLAN = { cases: [CASES[1]], samples: 1, restMs: 0, aftermathMs: 0 };

/** How often a short outage starts another job, beside Trystero with a heartbeat. */
export async function run({ isSmoke, isSmall }) {
  if (!canCreateNamespaces) return console.log('Not measured: this part needs root on Linux.');

  const plan = isSmoke ? SMOKE_PLAN : isSmall ? SMALL_PLAN : FULL_PLAN;
  const setup = { contenders: WITH_HEARTBEAT, count: Math.max(...SIZES) };
  await withDevices(setup, (openRoom) => printTable(openRoom, plan));
  process.exit();
}

async function printTable(openRoom, plan) {
  console.log('Samples in which another job started. In parentheses, two ran at once.\n');
  table(['members', `of ${plan.samples} samples`, ...WITH_HEARTBEAT.map(({ label }) => label)], []);

  for (const { size, fault } of plan.cases) {
    const rounds = [];
    while (rounds.length < plan.samples) {
      const rooms = await Promise.all(WITH_HEARTBEAT.map((each) => openRoom(each, size)));
      rounds.push(await sampleAll(rooms, { ...plan, fault, round: rounds.length }));
      await Promise.all(rooms.map((room) => room.close()));
    }

    const cells = WITH_HEARTBEAT.map((_, index) => {
      const count = (outcome) => rounds.filter((round) => round[index][outcome]).length;
      return `${count('hasStarted')} (${count('hasOverlapped')})`;
    });
    row([size, fault.title, ...cells]);
  }
}

function sampleAll(rooms, { fault, round, restMs, aftermathMs }) {
  return Promise.all(
    rooms.map(async (room, index) => {
      const turn = (index + round) % rooms.length;
      await sleep(restMs + turn * (fault.gapMs ?? 0) + PHASE_MS * Math.random());

      return room.watchJobs(async () => {
        await fault.run(room);
        await sleep(aftermathMs);
      });
    }),
  );
}

/** Drops a share of a member's packets in both directions. Its browser is not told. */
async function losePackets({ setLossRate }, rate, ms) {
  await setLossRate(rate);
  await sleep(ms);

  const lostCount = await setLossRate(0);
  if (lostCount === 0) throw new Error('The router dropped no packets.');
}

/** Keeps a member's main thread busy, as a long task does. */
function stall({ tab }) {
  return tab.evaluate((ms) => {
    const endMs = performance.now() + ms;
    while (performance.now() < endMs);
  }, STALL_MS);
}

const anyOf = (members) => members[Math.floor(Math.random() * members.length)];
