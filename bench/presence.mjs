// Everybody moves a cursor 60 times a second, whose position is the time of the move. A delay runs
// from a move until another member has that position or a later one, so it includes coalescing.
// Direct links connect Chromium profiles on this machine, beside a bare mesh that sends every
// 50 ms. The server's visitors share this process, 50 ms from workerd, so the least possible delay
// is 100 ms.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { createSecret } from '@doyen/webrtc';
import { chromium } from '../test-support/browsers/programs.mjs';
import { provide } from '../test-support/programs/program.mjs';
import { moveCursor } from './crowd/cursor.mjs';
import { launchWithoutMdns, startServers } from './crowd.mjs';
import { startEdge } from './server/edge.mjs';
import { visitRoom } from './server/visitors.mjs';
import { gzipBytes, use } from './sizes.mjs';
import { quantile, row, spread, table } from './statistics.mjs';
import { until } from './until.mjs';

const FULL = { sizes: [8, 30], restMs: 3000, moveMs: 10_000 };
const SMOKE = { sizes: [2], restMs: 500, moveMs: 1500 };

/** The delay, traffic and size of presence. */
export async function run({ isSmoke }) {
  const plan = isSmoke ? SMOKE : FULL;
  await provide(chromium);
  table(['moving', 'route', 'delay: p50, ms', 'p95', 'updates a second', 'messages a second'], []);
  await measureDirect(plan.sizes[0], plan);
  for (const size of plan.sizes) await measureServer(size, plan);
  const state = [use('@doyen/core', ['join']), use('@doyen/room/replicated', ['replicated'])];
  const both = [...state, use('../packages/room/dist/presence/presence.js', ['openPresence'])];
  const addedKb = ((await gzipBytes(both)) - (await gzipBytes(state))) / 1000;
  console.log(`\nPresence adds ${addedKb.toFixed(1)} kB, gzipped.`);
  // The PeerJS server has timers that cannot be stopped.
  process.exit();
}

async function measureDirect(size, { restMs, moveMs }) {
  const url = await startServers();
  const browser = await launchWithoutMdns();
  try {
    const pages = await Promise.all(Array.from({ length: size }, () => browser.newPage()));
    for (const name of ['bare mesh', 'joinRoom()']) {
      const options = { name, secret: createSecret(), limitMs: 30_000 };
      await Promise.all(pages.map((page) => page.goto(url)));
      for (const [seat, page] of pages.entries())
        await page.evaluate((each) => globalThis.bench.enter(each), { ...options, seat });
      await sleep(restMs);
      const results = await Promise.all(
        pages.map((page) => page.evaluate((ms) => globalThis.bench.move(ms), moveMs)),
      );
      const messages = results.reduce((sum, { sent }) => sum + sent, 0);
      report(`${name}, direct`, results, { messages, moveMs });
    }
  } finally {
    await browser.close();
  }
}

async function measureServer(size, { restMs, moveMs }) {
  const edge = await startEdge(100);
  try {
    const cluster = randomUUID();
    const visitors = await Promise.all(
      Array.from({ length: size }, (_, at) => visitRoom(edge.url, cluster, `user${at}`)),
    );
    await until(() => visitors.every((visitor) => visitor.isSettled(size)));
    await sleep(restMs);
    const before = await edge.received();
    const results = await Promise.all(visitors.map(({ presence }) => moveCursor(presence, moveMs)));
    const messages = (await edge.received()) - before;
    if (visitors.some(({ suspicions }) => suspicions > 0)) console.error('A member was suspected.');
    report('joinRoom(), through a server', results, { messages, moveMs });
    await Promise.all(visitors.map((visitor) => visitor.leave()));
  } finally {
    await edge.close();
  }
}

function report(route, results, { messages, moveMs }) {
  const size = results.length;
  const delays = results.flatMap((result) => result.delays);
  if (delays.length === 0) throw new Error(`No cursor moved with ${route}.`);
  const updates = results.reduce((sum, result) => sum + result.updates, 0) / (size * (size - 1));
  const rates = [updates, messages].map((count) => (1000 * count) / moveMs);
  const figures = [quantile(delays, 0.5), quantile(delays, 0.95), ...rates];
  row([size, route, ...figures.map((figure) => spread([figure]))]);
}
