import { setTimeout } from 'node:timers/promises';
import { Server } from '@hocuspocus/server';
import { table } from '../statistics.mjs';
import { versionOf } from './contenders.mjs';
import { openSynced, SOCKETS } from './documents.mjs';
import { takeTurns } from './turns.mjs';

/** Time for redundant sockets to close. */
const SETTLED_MS = 2000;

/** Counts the connections at a Hocuspocus server while every tab has the same documents open. */
export async function printHocuspocusSockets({ site, tabs, documents }) {
  const once = (turn) => countSockets({ ...turn, site, tabs, documents });
  const results = await takeTurns(1, once, Object.keys(SOCKETS));
  console.log(`\n### ${tabs} tabs have ${documents} documents open, with \`sessionAwareness\`\n`);
  table(
    [`Hocuspocus ${versionOf('@hocuspocus/server')}`, 'sockets at the server', 'ever opened'],
    [...results].map(([contender, [{ open, opened }]]) => [SOCKETS[contender], open, opened]),
  );
}

async function countSockets({ browser, contender, site, tabs, documents }) {
  const server = new Server({ port: 0, address: '127.0.0.1', quiet: true, stopOnSignals: false });
  const sockets = [];
  server.httpServer.on('upgrade', (_request, socket) => sockets.push(socket));
  await server.listen();
  try {
    const url = `ws://127.0.0.1:${server.address.port}`;
    for (let opened = 0; opened < tabs; opened += 1)
      await openSynced(browser, site.url('hocuspocus', { contender, url, documents }));
    await setTimeout(SETTLED_MS);
    return { open: sockets.filter(({ destroyed }) => !destroyed).length, opened: sockets.length };
  } finally {
    // Providers that are still open would reconnect while the server waits for its documents to unload.
    await browser.closeTabs();
    await server.destroy();
  }
}
