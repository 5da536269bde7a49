import { setTimeout as sleep } from 'node:timers/promises';
import { startProcess, startServer } from '../node-room/process.mjs';
import { spread } from '../statistics.mjs';
import { figure } from '../tabs/figure.mjs';

/** How long pages wait for their server before they continue without it. */
const GRACE_MS = 6000;
const RESTART_LIMIT_MS = 90_000;
export const RESTART_COLUMNS = [
  'back within 6 s',
  'went `provisional`',
  'messages per page',
  's until back',
  's until listening',
  "server's CPU, s",
  "pages' CPU, s",
  "server's CPU per page, ms",
];

/** Starts a server, and another process with `size` pages that are connected to it. */
export async function open(name, env, size) {
  const server = await startServer(env);
  const script = new URL('pages.mjs', import.meta.url);
  const clients = await startProcess(script, { ...env, PORT: server.port, PAGES: size });
  return { name, env, size, server, clients };
}

export const close = ({ server, clients }) => Promise.all([clients.end(), server.end()]);

/** Restarts the server, and returns a row with the size, the name and `RESTART_COLUMNS`. */
export async function measureRestart(setup) {
  const { name, env, size, clients } = setup;
  const usedMs = await clients.ask('cpu');
  await clients.ask('activity');
  const stoppedAt = Date.now();
  await setup.server.end('SIGTERM');
  setup.server = await startServer({ ...env, PORT: setup.server.port });
  const downMs = Date.now() - stoppedAt;
  const isBack = ({ connectedAt }) => connectedAt > stoppedAt;
  let pages;
  do {
    await sleep(500);
    pages = await clients.ask('pages');
  } while (!pages.every(isBack) && Date.now() < stoppedAt + RESTART_LIMIT_MS);
  const { sent, received } = await clients.ask('activity');
  const times = pages.map((page) => (isBack(page) ? page.connectedAt - stoppedAt : Infinity));
  const cpuMs = [await setup.server.ask('cpu'), (await clients.ask('cpu')) - usedMs];
  const perPageMs = (cpuMs[0] - (await setup.server.ask('startup-cpu'))) / size;
  const toSeconds = (ms) => ms / 1000;
  return [
    size,
    name,
    times.filter((ms) => ms <= GRACE_MS).length,
    pages.filter(({ provisionalAt }) => provisionalAt > stoppedAt).length,
    Math.round((sent + received) / size),
    figure(times.map(toSeconds), RESTART_LIMIT_MS, 1),
    ...[downMs, ...cpuMs].map((ms) => spread([toSeconds(ms)], 1)),
    spread([perPageMs], 1),
  ];
}
