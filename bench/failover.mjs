// Failover between separate browsers: Doyen, and hand-written elections on Trystero, with and
// without a heartbeat, and on y-webrtc. A failover lasts from the fault until a survivor starts the
// job, on the machine's clock. needless.mjs measures what a short timeout costs.
//
// Each sample has new pages. The contenders mostly wait, so each has its own browsers and they take
// a sample at the same time. Their faults are a second apart, in an order that rotates.
import { setTimeout as sleep } from 'node:timers/promises';
import { canCreateNamespaces } from '../test-support/network/programs.mjs';
import { WITH_HEARTBEAT, WITHOUT_HEARTBEAT } from './failover/contenders.mjs';
import { withDevices } from './failover/devices.mjs';
import { row, table } from './statistics.mjs';
import { figure } from './tabs/figure.mjs';

/** A longer failover is reported as "never". Yjs awareness drops a silent member within 33 s. */
const LIMIT_MS = 40_000;
const REST_MS = 2000;
/** How often awareness renews a member's state, which decides when y-webrtc notices a hang. */
const RENEWAL_MS = 15_000;
/** Covers every other period: the heartbeats, and WebRTC's own checks of a connection. */
const KEEPALIVE_MS = 3000;
/** Doyen takes a silence within 30 s of hiding for a locked phone, and reacts sooner (M22). */
const HIDDEN_MS = 31_000;
const FAULT_GAP_MS = 1000;

const CONTENDERS = [...WITH_HEARTBEAT, ...WITHOUT_HEARTBEAT];

// `prepare` takes the host's tab, and returns a function that injects the fault. The rivals need
// `beforeunload`, which fires when a user closes a tab, but which Puppeteer skips by default.
const CLOSE = { title: 'closes', prepare: (tab) => () => tab.close({ runBeforeUnload: true }) };
const CRASH = { title: 'crashes', prepare: (tab) => tab.killing() };
const HANG = { title: 'hangs', prepare: (tab) => () => tab.evaluate(() => globalThis.hangSoon()) };

const CASES = [
  ...[3, 2].flatMap((size) => [CLOSE, CRASH, HANG].map((fault) => ({ size, fault }))),
  { size: 3, fault: CRASH, isHidden: true },
  { size: 3, fault: HANG, isHidden: true },
  { size: 2, fault: HANG, isHidden: true },
];
const FULL_PLAN = { cases: CASES, samples: 5 };
const SMALL_PLAN = { ...FULL_PLAN, samples: 2 };
const SMOKE_PLAN = { cases: [{ size: 2, fault: CLOSE }], samples: 1 };

/** Time until the job runs again in another browser, beside Trystero and y-webrtc. */
export async function run({ isSmoke, isSmall }) {
  if (!canCreateNamespaces) return console.log('Not measured: this part needs root on Linux.');

  const plan = isSmoke ? SMOKE_PLAN : isSmall ? SMALL_PLAN : FULL_PLAN;
  const count = Math.max(...plan.cases.map(({ size }) => size));
  await withDevices({ contenders: CONTENDERS, count }, (openRoom) => printTable(openRoom, plan));
  process.exit();
}

async function printTable(openRoom, plan) {
  console.log('Seconds until the job runs in a survivor.\n');
  table(['members', 'the host', ...CONTENDERS.map(({ label }) => label)], []);

  for (const { size, fault, isHidden } of plan.cases) {
    // A hidden tab's timers run up to a second late, which matters only with a short timeout.
    const contenders = isHidden ? WITH_HEARTBEAT : CONTENDERS;
    const rounds = [];
    for (let round = 0; round < plan.samples; round += 1) {
      const rooms = await Promise.all(contenders.map((contender) => openRoom(contender, size)));
      rounds.push(await sampleAll(rooms, { ...plan, fault, isHidden, round }));
      await Promise.all(rooms.map((room) => room.close()));
    }

    const cells = CONTENDERS.map((contender, index) => {
      if (!contenders.includes(contender)) return '';
      const seconds = rounds.map((times) => times[index] / 1000);
      return figure(seconds, LIMIT_MS, fault === CLOSE ? 2 : 1);
    });
    row([isHidden ? `${size}, hidden` : size, fault.title, ...cells]);
  }
}

/** Returns each room's failover time in milliseconds. */
async function sampleAll(rooms, { fault, isHidden, round, samples }) {
  const hosts = rooms.map((room) => room.host);
  const injectors = await Promise.all(hosts.map(({ tab }) => fault.prepare(tab)));

  if (isHidden) await Promise.all(rooms.map((room) => room.hideFor(HIDDEN_MS)));
  else await sleep(REST_MS);

  // A timeout counts from the last renewal, so the samples are spread over the whole period.
  const periodMs = fault === HANG && !isHidden ? RENEWAL_MS : KEEPALIVE_MS;
  await sleep((periodMs * (round + Math.random())) / samples);

  return Promise.all(
    rooms.map(async (room, index) => {
      await sleep(FAULT_GAP_MS * ((index + round) % rooms.length));
      const elapsedMs = await room.timeFailover(hosts[index], injectors[index], LIMIT_MS);

      if (await hosts[index].tab.isAnswering()) {
        throw new Error(`The host of ${room.label} still runs, although it ${fault.title}.`);
      }
      if (elapsedMs === Infinity && fault !== HANG) {
        throw new Error(`${room.label} does not replace a host that ${fault.title}.`);
      }
      return elapsedMs;
    }),
  );
}
