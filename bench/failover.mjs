// Failover between separate browsers: Doyen, and a hand-written election on Trystero and on
// y-webrtc. Every member is its own Chromium in its own network namespace, and a router delays each
// packet. A failover lasts from the fault until a survivor starts the job, on the machine's clock.
//
// Each sample has new pages. The contenders mostly wait, so each has its own browsers and they take
// a sample at the same time. Their faults are a second apart, in an order that rotates.
import { setTimeout as sleep } from 'node:timers/promises';
import { chromiumOptions } from '../test-support/browsers/chromium-options.mjs';
import { chromium } from '../test-support/browsers/programs.mjs';
import { Network, NO_MDNS } from '../test-support/network/network.mjs';
import { canCreateNamespaces, iproute2, python } from '../test-support/network/programs.mjs';
import { provide } from '../test-support/programs/program.mjs';
import { Room } from './failover/room.mjs';
import { startServers } from './failover/servers.mjs';
import { row, table } from './statistics.mjs';
import { launchBrowser } from './tabs/browser.mjs';
import { versionOf } from './tabs/contenders.mjs';
import { figure } from './tabs/figure.mjs';

const RTT_MS = 80;
/** A longer failover is reported as "never". Yjs awareness drops a silent member within 33 s. */
const LIMIT_MS = 40_000;
const REST_MS = 2000;
/** How often awareness renews a member's state, which is the longest period of any contender. */
const RENEWAL_MS = 15_000;
const FAULT_GAP_MS = 1000;

/** `hosts` are the machines of a contender's browsers in the network. */
const CONTENDERS = [
  { name: 'doyen', label: 'Doyen', hosts: [1, 2, 3] },
  { name: 'trystero', label: `Trystero ${versionOf('trystero')}`, hosts: [4, 5, 6] },
  { name: 'y-webrtc', label: `y-webrtc ${versionOf('y-webrtc')}`, hosts: [7, 8, 9] },
];
const Y_SIGNALING_HOST = 10;

// `prepare` takes the host's tab, and returns a function that injects the fault. The rivals need
// `beforeunload`, which fires when a user closes a tab, but which Puppeteer skips by default.
const CLOSE = { title: 'closes', prepare: (tab) => () => tab.close({ runBeforeUnload: true }) };
const CRASH = { title: 'crashes', prepare: (tab) => tab.killing() };
const HANG = { title: 'hangs', prepare: (tab) => () => tab.evaluate(() => globalThis.hangSoon()) };

const FULL_PLAN = { sizes: [3, 2], faults: [CLOSE, CRASH, HANG], samples: 5 };
const SMALL_PLAN = { ...FULL_PLAN, samples: 3 };
const SMOKE_PLAN = { sizes: [2], faults: [CLOSE], samples: 1 };

/** Time until the job runs again in another browser, beside Trystero and y-webrtc. */
export async function run({ isSmoke, isSmall }) {
  if (!canCreateNamespaces) return console.log('Not measured: this part needs root on Linux.');
  await provide(chromium, iproute2, python);

  const plan = isSmoke ? SMOKE_PLAN : isSmall ? SMALL_PLAN : FULL_PLAN;
  const hosts = CONTENDERS.flatMap((each) => each.hosts.slice(0, Math.max(...plan.sizes)));
  const network = new Network();
  await network.addDistantHosts([...hosts, Y_SIGNALING_HOST]);
  await network.setConditions({ rttMs: RTT_MS, lossRate: 0, lossyHost: Y_SIGNALING_HOST });
  const url = await startServers(network, Y_SIGNALING_HOST);

  // Trystero needs Web Crypto, as with HTTPS. The headless shell would ignore this flag.
  const asSecure = `--unsafely-treat-insecure-origin-as-secure=${url.origin}`;
  const browsers = new Map();
  try {
    for (const host of hosts) {
      const options = chromiumOptions('--no-proxy-server', NO_MDNS, asSecure);
      browsers.set(host, await launchBrowser(network.launchOptions(host, options)));
    }
    await printTable({ ...plan, browsers, url, isSmoke });
  } finally {
    await Promise.all([...browsers.values()].map((browser) => browser.close()));
    network.close();
  }

  // The servers are still listening.
  process.exit();
}

async function printTable(setup) {
  console.log('Seconds until the job runs in a survivor.\n');
  table(['members', 'the host', ...CONTENDERS.map(({ label }) => label)], []);

  for (const size of setup.sizes) {
    for (const fault of setup.faults) {
      const rounds = [];
      for (let round = 0; round < setup.samples; round += 1) {
        rounds.push(await sampleAll(setup, { size, fault, round }));
      }

      const cells = CONTENDERS.map((_, index) => {
        const seconds = rounds.map((times) => times[index] / 1000);
        return figure(seconds, LIMIT_MS, fault === CLOSE ? 2 : 1);
      });
      row([size, fault.title, ...cells]);
    }
  }
}

/** Returns each contender's failover time in milliseconds. */
async function sampleAll({ browsers, url, isSmoke, samples }, { size, fault, round }) {
  const rooms = CONTENDERS.map(({ name, hosts }) => {
    const members = hosts.slice(0, size).map((host) => browsers.get(host));
    return new Room({ contender: name, browsers: members, url });
  });
  await Promise.all(rooms.map((room) => room.open(fault)));

  // A timeout counts from the last renewal, so the samples are spread over the whole period.
  if (!isSmoke) await sleep(REST_MS + (RENEWAL_MS * (round + Math.random())) / samples);

  const times = await Promise.all(
    rooms.map(async (room, index) => {
      await sleep(FAULT_GAP_MS * ((index + round) % rooms.length));
      const elapsedMs = await room.timeFailover(LIMIT_MS);
      if (elapsedMs === Infinity && fault !== HANG) {
        throw new Error(`${CONTENDERS[index].label} does not replace a host that ${fault.title}.`);
      }
      return elapsedMs;
    }),
  );

  await Promise.all(rooms.map((room) => room.close()));
  return times;
}
