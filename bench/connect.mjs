import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { fileURLToPath } from 'node:url';
import { createSignalingServer } from '@doyen/signaling/node';
import { build } from 'esbuild';
import { ExpressPeerServer } from 'peer';
import { chromium } from 'playwright-core';
import { chromium as chromiumProgram } from '../scripts/browsers.mjs';
import { Network, SERVER_ADDRESS } from '../scripts/network.mjs';
import { canCreateNamespaces, iproute2, nftables } from '../scripts/network-programs.mjs';
import { provide } from '../scripts/program.mjs';
import { median, quantile, row, spread, table } from './statistics.mjs';

const [HOST, GUEST] = [1, 2];
const NAMES = ['Doyen', 'PeerJS'];
const LIMIT_MS = 15_000;
/** mDNS names do not resolve across subnets, so the hosts must publish their addresses. */
const NO_MDNS = '--disable-features=WebRtcHideLocalIpsWithMdns';

/** Time from a guest's `join()` to the host's first answer, beside PeerJS, with and without packet loss. */
export async function run({ isSmoke, isSmall }) {
  if (!canCreateNamespaces) return console.log('Not measured: this part needs root on Linux.');
  await provide(chromiumProgram, iproute2, nftables);
  const network = new Network();
  for (const id of [HOST, GUEST]) network.addHost(id);
  const { url, peerPort } = await startServers(network);
  const browsers = await Promise.all(
    [HOST, GUEST].map((id) => chromium.launch(network.chromiumOptions(id, NO_MDNS))),
  );
  try {
    const pages = await Promise.all(browsers.map((browser) => browser.newPage()));
    await Promise.all(pages.map((page) => page.goto(url)));
    const rounds = isSmall ? 21 : 61;
    // Warms up both browsers.
    await compare(pages, peerPort, 1);
    const columns = NAMES.flatMap((name) => [`${name}: median (min–max), ms`, 'p90']);
    table(['loss', ...columns, 'ratio of medians'], []);
    for (const percent of [0, 5]) {
      network.setLoss(GUEST, percent);
      const { Doyen, PeerJS } = await compare(pages, peerPort, isSmoke ? 1 : rounds);
      const cells = [Doyen, PeerJS].flatMap((ms) => [spread(ms), spread([quantile(ms, 0.9)])]);
      row([`${percent}%`, ...cells, `${(median(Doyen) / median(PeerJS)).toFixed(2)}×`]);
    }
  } finally {
    await Promise.all(browsers.map((browser) => browser.close()));
    network.close();
  }
  // The PeerJS server has timers that cannot be stopped.
  process.exit();
}

/** The contenders alternate, so that changes in the machine's load affect both. */
async function compare([host, guest], peerPort, rounds) {
  const times = { Doyen: [], PeerJS: [] };
  const start = (options) => globalThis.start(options);
  for (let round = 0; round < rounds; round += 1) {
    for (const name of round % 2 ? NAMES : NAMES.toReversed()) {
      const options = { name, peerPort, room: randomUUID(), limitMs: LIMIT_MS };
      await host.evaluate(start, { ...options, id: 'host' });
      times[name].push(await guest.evaluate(start, { ...options, id: 'guest' }));
      for (const page of [guest, host]) await page.evaluate(() => globalThis.cleanUp?.());
    }
  }
  return times;
}

async function startServers(network) {
  const entryPoints = [fileURLToPath(new URL('connect/page.mjs', import.meta.url))];
  const { outputFiles } = await build({ entryPoints, bundle: true, write: false });
  const site = createServer((request, response) => {
    const isScript = request.url === '/page.js';
    response.setHeader('content-type', `text/${isScript ? 'javascript' : 'html'}; charset=utf-8`);
    response.end(isScript ? outputFiles[0].text : '<script src="/page.js"></script>');
  });
  createSignalingServer({ limits: { joinsPerIpPerMin: 100_000 } }).attach(site);
  const peerServer = createServer();
  // It starts when mounted in an Express app. Only its WebSocket endpoint is needed, so a stub will do.
  ExpressPeerServer(peerServer).emit('mount', {
    request: {},
    response: {},
    engines: {},
    settings: {},
  });
  await Promise.all([network.listen(site), network.listen(peerServer)]);
  const url = `http://${SERVER_ADDRESS}:${site.address().port}/`;
  return { url, peerPort: peerServer.address().port };
}
