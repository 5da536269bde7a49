// All guests join a waiting host at once and buy a seat, which the host announces to everyone. Each
// member has its own browser context, and all share this machine's cores. Doyen runs the README's
// private room. Trystero and the bare mesh link every pair too, whereas PeerJS links guests only to
// the host. All signaling is on loopback, including Trystero's Nostr relay, and nobody uses STUN.
// Messages are counted on all data channels until the last guest has its seat. The host's memory is
// its JavaScript heap just after that, which excludes the browser's WebRTC stack.
import { once } from 'node:events';
import { createSecret } from '@doyen/webrtc';
import { chromium } from 'playwright-core';
import { WebSocketServer } from 'ws';
import { chromiumOptions, headlessOptions } from '../test-support/browsers/chromium-options.mjs';
import { chromium as chromiumProgram } from '../test-support/browsers/programs.mjs';
import { provide } from '../test-support/programs/program.mjs';
import { createServers } from './connect/servers.mjs';
import { startNostrRelay } from './crowd/nostr-relay.mjs';
import { median, row, spread, table } from './statistics.mjs';
import { figure } from './tabs/figure.mjs';

const BASELINE = 'bare mesh';
const NAMES = ['PeerJS', BASELINE, 'Trystero', 'joinRoom()'];
const COLUMNS = [
  "ms until the last guest's action",
  'vs. bare mesh',
  'messages',
  "host's heap, MB",
];
const LIMIT_MS = 30_000;

/** Time until a whole crowd has acted, beside a bare WebRTC mesh, PeerJS and Trystero. */
export async function run({ isSmoke }) {
  await provide(chromiumProgram);
  const url = await startServers();
  const browser = await launchWithoutMdns();
  try {
    const pages = [];
    table(['members', 'room', ...COLUMNS], []);
    for (const size of isSmoke ? [3] : [8, 16]) {
      while (pages.length < size) pages.push(await browser.newPage());
      // A profile's first connection is slower, which would count against the first contender.
      if (!isSmoke) await measure(pages, url, 'PeerJS');
      report(size, await compare(pages, url, isSmoke ? 1 : 3));
    }
  } finally {
    await browser.close();
  }
  // The PeerJS server has timers that cannot be stopped.
  process.exit();
}

/**
 * Resolving hundreds of `.local` candidates in one browser would be measured along with the rooms.
 */
export function launchWithoutMdns() {
  // The flags that make tests cheaper would change what is measured.
  const { executablePath } = headlessOptions();
  const args = chromiumOptions().args.map((flag) =>
    flag.replace('--disable-features=', '$&WebRtcHideLocalIpsWithMdns,'),
  );
  return chromium.launch({ executablePath, args });
}

/** The contenders alternate, so that changes in the machine's load affect all of them. */
async function compare(pages, url, rounds) {
  const results = Object.fromEntries(NAMES.map((name) => [name, []]));
  for (let round = 0; round < rounds; round += 1) {
    for (const name of round % 2 ? NAMES.toReversed() : NAMES)
      results[name].push(await measure(pages, url, name));
  }
  return results;
}

async function measure(pages, url, name) {
  const [host, ...guests] = pages;
  const options = { name, secret: createSecret(), limitMs: LIMIT_MS };
  const enter = (page) =>
    page.evaluate((each) => globalThis.bench.enter(each), {
      ...options,
      seat: pages.indexOf(page),
    });
  await Promise.all(pages.map((page) => page.goto(url)));
  await enter(host);
  const startedAt = Date.now();
  const endedAt = Math.max(...(await Promise.all(guests.map(enter))));
  const counts = await Promise.all(
    pages.map((page) => page.evaluate((at) => globalThis.bench.countSentBy(at), endedAt)),
  );
  const messages = counts.reduce((sum, count) => sum + count);
  return { elapsedMs: endedAt - startedAt, messages, heapMb: (await heapBytes(host)) / 1e6 };
}

async function heapBytes(page) {
  const session = await page.context().newCDPSession(page);
  await session.send('HeapProfiler.collectGarbage');
  const { usedSize } = await session.send('Runtime.getHeapUsage');
  await session.detach();
  return usedSize;
}

function report(size, results) {
  const baselineMs = median(results[BASELINE].map(({ elapsedMs }) => elapsedMs));
  for (const name of NAMES) {
    const all = (field) => results[name].map((result) => result[field]);
    const ratio = `${(median(all('elapsedMs')) / baselineMs).toFixed(2)}×`;
    const time = figure(all('elapsedMs'), LIMIT_MS);
    row([size, name, time, ratio, spread(all('messages')), spread(all('heapMb'), 1)]);
  }
}

/** Returns the page's URL, which names the other servers' ports. */
export async function startServers() {
  const { site, peerServer } = await createServers(new URL('crowd/page.mjs', import.meta.url));
  const servers = [
    site.listen(0, '127.0.0.1'),
    peerServer.listen(0, '127.0.0.1'),
    startRelay(),
    startNostrRelay(),
  ];
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const [port, peerPort, relayPort, nostrPort] = servers.map((server) => server.address().port);
  return `http://127.0.0.1:${port}/?${new URLSearchParams({ peerPort, relayPort, nostrPort })}`;
}

/**
 * Signaling for the bare mesh. It announces a newcomer to each member, and forwards their signals.
 */
function startRelay() {
  const rooms = new Map();
  return new WebSocketServer({ host: '127.0.0.1', port: 0 }).on('connection', (socket, { url }) => {
    const members = rooms.get(url) ?? [];
    const from = members.length;
    for (const member of members) member.send(JSON.stringify({ from }));
    members.push(socket);
    rooms.set(url, members);
    socket.on('message', (data) => {
      const { to, ...signal } = JSON.parse(data);
      members[to].send(JSON.stringify({ from, ...signal }));
    });
  });
}
