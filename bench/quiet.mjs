// Quiet rooms of three on Node and PostgreSQL, beside a Hocuspocus server that stores nothing. Each
// server is a process, and its pages share another. Each page has its own user, address and socket.
// The rooms come to rest, and both servers are then measured during the same minute. CPU time and
// memory are the server process's own, and a browser's CPU time counts all its processes.
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { WebSocketServer } from 'ws';
import { startPostgres } from '../test-support/brokers/postgres.mjs';
import { measureTabs } from './idle.mjs';
import { startServer } from './node-room/process.mjs';
import { close, measureRestart, open, RESTART_COLUMNS } from './quiet/restart.mjs';
import { KEEPALIVE_MS, SETTLE_MS } from './quiet/times.mjs';
import { row, spread, table } from './statistics.mjs';
import { openSite } from './tabs/site.mjs';

const CONTENDERS = { hocuspocus: 'Hocuspocus', doyen: 'Doyen' };
const FULL = {
  sizes: [150, 300, 600, 1500],
  costSizes: [300, 1500],
  tabCount: 10,
  settleMs: SETTLE_MS,
  windowMs: 3 * KEEPALIVE_MS,
};
const SMOKE = { sizes: [3], costSizes: [3], tabCount: 1, settleMs: 0, windowMs: 200 };
const COST_COLUMNS = [
  '% of a core',
  'messages a minute from a page',
  'to a page',
  'heap and buffers, MB',
  'resident, MB',
];

/**
 * What quiet pages cost their server and their browser, and how soon they are back after a restart.
 */
export async function run({ isSmoke }) {
  const plan = isSmoke ? SMOKE : FULL;
  const postgres = await startPostgres();
  try {
    const costs = [];
    table(['pages', 'server', ...RESTART_COLUMNS], []);
    for (const size of plan.sizes)
      costs.push(...(await compareServers(await postgres.createDatabase(), size, plan)));
    console.log();
    table(['quiet pages', 'server', ...COST_COLUMNS], costs);
    console.log();
    await compareTabs(await postgres.createDatabase(), plan);
  } finally {
    await postgres.close();
  }
}

/** Prints the rows about a restart, and returns those about costs. */
async function compareServers(DATABASE_URL, size, { costSizes, settleMs, windowMs }) {
  const setups = [];
  try {
    for (const [CONTENDER, name] of Object.entries(CONTENDERS)) {
      setups.push(await open(name, { CONTENDER, DATABASE_URL }, size));
    }
    await sleep(settleMs);
    // The contenders share the window, so that changes in the machine's load affect both.
    const costs = costSizes.includes(size)
      ? await Promise.all(setups.map((setup) => measureCosts(setup, windowMs)))
      : [];
    for (const setup of setups) {
      row(await measureRestart(setup));
      await close(setup);
    }
    return costs;
  } finally {
    await Promise.all(setups.map(close));
  }
}

async function measureCosts({ name, size, server, clients }, windowMs) {
  await clients.ask('activity');
  const usedMs = await server.ask('cpu');
  await sleep(windowMs);
  const percent = (100 * ((await server.ask('cpu')) - usedMs)) / windowMs;
  const { sent, received } = await clients.ask('activity');
  const rates = [sent, received].map((count) => (60_000 * count) / windowMs / size);
  const resident = await server.ask('rss');
  const megabytes = [await server.ask('memory'), resident].map((bytes) => bytes / 1e6);
  return [size, name, ...[percent, ...rates, ...megabytes].map((value) => spread([value], 1))];
}

async function compareTabs(DATABASE_URL, plan) {
  const site = await openSite();
  const server = await startServer({ DATABASE_URL, ORIGIN: new URL(site.url('quiet')).origin });
  const echo = new WebSocketServer({ port: 0, host: '127.0.0.1' });
  echo.on('connection', (socket) => socket.on('message', (data) => socket.send(String(data))));
  try {
    await once(echo, 'listening');
    const [bare, room] = await Promise.all([
      measureTabs(site.url('quiet', { port: echo.address().port }), 'socket', plan),
      measureTabs(site.url('quiet', { port: server.port, cluster: 'tabs' }), 'room', plan),
    ]);
    table([`${plan.tabCount} idle tabs`, '% of a core'], []);
    row(['a bare socket each, with a keepalive', spread([bare], 1)]);
    row(['one room with a `server`', spread([room], 1)]);
  } finally {
    echo.close();
    await Promise.all([server.end(), site.close()]);
  }
}
