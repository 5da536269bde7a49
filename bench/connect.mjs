// A guest joins a running host. With PeerJS it registers, connects and gets one reply. With Doyen
// it makes one `service()` call, or awaits `joinRoom()` and then one action. The rooms have no
// secret, which would add one one-way trip. Each side is a Chromium in its own network namespace,
// and a router delays every packet. Loss applies to all of the guest's packets in both directions,
// including signaling.
import { randomUUID } from 'node:crypto';
import { chromium } from 'playwright-core';
import { chromiumOptions } from '../test-support/browsers/chromium-options.mjs';
import { chromium as chromiumProgram } from '../test-support/browsers/programs.mjs';
import { Network, NO_MDNS, SERVER_ADDRESS } from '../test-support/network/network.mjs';
import { canCreateNamespaces, iproute2, python } from '../test-support/network/programs.mjs';
import { provide } from '../test-support/programs/program.mjs';
import { createServers } from './connect/servers.mjs';
import { median, quantile, row, spread, table } from './statistics.mjs';

const [HOST, GUEST] = [1, 2];
const LIMIT_MS = 15_000;

/** `targets` has the highest acceptable ratio to PeerJS for each of Doyen's contenders. */
const CASES = [
  { rttMs: 200, lossRate: 0, rounds: 11, targets: { 'service()': 1.2, 'joinRoom()': 1.5 } },
  // One retransmission takes about as long as a whole join, so the median needs many rounds.
  { rttMs: 50, lossRate: 0.05, rounds: 61, targets: { 'service()': 1.3 } },
];
const SMOKE_CASES = [{ ...CASES[0], rttMs: 10, rounds: 1 }];

/** Time from a guest's first line of code to the host's first answer, beside PeerJS. */
export async function run({ isSmoke, isSmall }) {
  if (!canCreateNamespaces) return console.log('Not measured: this part needs root on Linux.');
  await provide(chromiumProgram, iproute2, python);
  const network = new Network();
  await network.addDistantHosts([HOST, GUEST]);
  const { url, peerPort } = await startServers(network);

  // Pages get the APIs that they would have with HTTPS. The headless shell would ignore this flag.
  const asSecure = `--unsafely-treat-insecure-origin-as-secure=${url}`;
  const options = chromiumOptions('--no-proxy-server', NO_MDNS, asSecure);
  const browsers = await Promise.all(
    [HOST, GUEST].map((id) => chromium.launch(network.launchOptions(id, options))),
  );
  try {
    const pages = await Promise.all(browsers.map((browser) => browser.newPage()));
    for (const page of pages) {
      await page.goto(url);
      const isSecure = await page.evaluate(() => isSecureContext);
      if (!isSecure) throw new Error('The page is not in a secure context.');
    }

    const setup = { network, pages, peerPort };
    // Warms up both browsers.
    if (!isSmoke) await compare(setup, { ...CASES[0], rttMs: 0, rounds: 1 });
    table(['network', 'guest', 'median (min–max), ms', 'p90', 'vs. PeerJS', 'target'], []);
    for (const each of isSmoke ? SMOKE_CASES : CASES) {
      const rounds = Math.ceil(each.rounds / (isSmall ? 3 : 1));
      report(each, await compare(setup, { ...each, rounds }));
    }
  } finally {
    await Promise.all(browsers.map((browser) => browser.close()));
    network.close();
  }
  // The PeerJS server has timers that cannot be stopped.
  process.exit();
}

/** The contenders alternate, so that changes in the machine's load affect all of them. */
async function compare(setup, { rounds, targets, ...conditions }) {
  const names = ['PeerJS', ...Object.keys(targets)];
  const times = Object.fromEntries(names.map((name) => [name, []]));
  let totalLost = 0;
  for (let round = 0; round < rounds; round += 1) {
    for (const name of round % 2 ? names : names.toReversed()) {
      const { elapsedMs, lostCount } = await timeGuest(setup, name, conditions);
      times[name].push(elapsedMs);
      totalLost += lostCount;
    }
  }

  if (conditions.lossRate > 0 && totalLost === 0) throw new Error('The router dropped no packets.');
  return times;
}

/** The host starts and both leave on a perfect network, which keeps the rounds short. */
async function timeGuest({ network, pages: [host, guest], peerPort }, name, conditions) {
  const options = { name, peerPort, room: randomUUID(), limitMs: LIMIT_MS };
  const start = (each) => globalThis.start(each);
  await host.evaluate(start, { ...options, id: 'host' });
  await network.setConditions({ ...conditions, lossyHost: GUEST });
  const elapsedMs = await guest.evaluate(start, { ...options, id: 'guest' });
  const lostCount = await network.setConditions({ rttMs: 0, lossRate: 0, lossyHost: GUEST });
  for (const page of [guest, host]) await page.evaluate(() => globalThis.cleanUp?.());
  return { elapsedMs, lostCount };
}

function report({ rttMs, lossRate, targets }, times) {
  for (const [name, ms] of Object.entries(times)) {
    const ratio = `${(median(ms) / median(times.PeerJS)).toFixed(2)}×`;
    const target = name in targets ? `${targets[name]}×` : '';
    const network = `${rttMs} ms, ${100 * lossRate}% loss`;
    row([network, name, spread(ms), spread([quantile(ms, 0.9)]), ratio, target]);
  }
}

async function startServers(network) {
  const { site, peerServer } = await createServers(new URL('connect/page.mjs', import.meta.url));
  await Promise.all([network.listen(site), network.listen(peerServer)]);
  const url = `http://${SERVER_ADDRESS}:${site.address().port}/`;
  return { url, peerPort: peerServer.address().port };
}
