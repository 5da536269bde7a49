import { setTimeout } from 'node:timers/promises';
import { Server } from '@hocuspocus/server';
import { spread, table } from '../statistics.mjs';
import { until } from '../until.mjs';
import { versionOf } from './contenders.mjs';
import { openSynced, SOCKETS } from './documents.mjs';
import { takeTurns } from './turns.mjs';

/** Time for redundant sockets to close. */
const SETTLED_MS = 2000;

/** Counts the connections at a Hocuspocus server while every tab has the same documents open. */
export async function printHocuspocusSockets({ site, tabs, documents }) {
  const once = (turn) => withTabs({ ...turn, site, tabs, documents }, ({ sockets }) => sockets);
  const results = await takeTurns(1, once, Object.keys(SOCKETS));
  console.log(`\n### ${tabs} tabs have ${documents} documents open, with \`sessionAwareness\`\n`);
  table(
    [`Hocuspocus ${versionOf('@hocuspocus/server')}`, 'sockets at the server', 'ever opened'],
    [...results].map(([contender, [{ open, opened }]]) => [SOCKETS[contender], open, opened]),
  );
}

/** Times edits that the last of three tabs makes in one task. */
export async function printHocuspocusBurst({ site, runs, updates }) {
  async function timeBurst({ pages }) {
    const startedAt = performance.now();
    await pages.at(-1).evaluate((count) => globalThis.page.type(count), updates);
    for (const page of pages) {
      const isDone = () => page.evaluate((count) => globalThis.page.savedLength === count, updates);
      await until(isDone, 'the tab has every update');
    }
    return performance.now() - startedAt;
  }
  const once = (turn) => withTabs({ ...turn, site, tabs: 3, documents: 1 }, timeBurst);
  const results = await takeTurns(runs, once, Object.keys(SOCKETS));
  console.log(`\n### A burst of ${updates} updates from the last of three tabs\n`);
  table(
    ['Hocuspocus', `ms until all are confirmed, and in every tab; medians of ${runs}`],
    [...results].map(([contender, times]) => [SOCKETS[contender], spread(times)]),
  );
}

/** Starts a server and its tabs, and returns what `measure` makes of them. */
async function withTabs({ browser, contender, site, tabs, documents }, measure) {
  const server = new Server({ port: 0, address: '127.0.0.1', quiet: true, stopOnSignals: false });
  const sockets = [];
  server.httpServer.on('upgrade', (_request, socket) => sockets.push(socket));
  await server.listen();
  try {
    const url = `ws://127.0.0.1:${server.address.port}`;
    const pages = [];
    for (let opened = 0; opened < tabs; opened += 1)
      pages.push(await openSynced(browser, site.url('hocuspocus', { contender, url, documents })));
    await setTimeout(SETTLED_MS);
    const open = sockets.filter(({ destroyed }) => !destroyed).length;
    return await measure({ pages, sockets: { open, opened: sockets.length } });
  } finally {
    // Providers that are still open would reconnect while the server waits for its documents to
    // unload.
    await browser.closeTabs();
    await server.destroy();
  }
}
