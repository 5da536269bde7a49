import { randomUUID } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import { getYDoc } from '@y/websocket-server/utils';
import { WebSocket } from 'ws';
import { WebsocketProvider } from 'y-websocket';
import * as Y from 'yjs';
import { spread, table } from '../statistics.mjs';
import { until } from '../until.mjs';
import { versionOf } from './contenders.mjs';
import { takeTurns } from './turns.mjs';

/** The sockets under test, keyed by the page's `contender` parameter. */
export const SOCKETS = { plain: 'a plain WebSocket', shared: '`sharedSocket()`' };

const PROVIDER = `y-websocket ${versionOf('y-websocket')}`;
/**
 * Lets Chromium finish closing tabs and starting its spare renderer, which would compete for the
 * CPU.
 */
const QUIET_MS = 500;
const KEYSTROKE_MS = 100;

/** Counts the bytes that typing costs in a text whose set of deletions is large. */
export async function printTyping({ site, keystrokes, corrections }) {
  const once = async (turn) => [
    await countBytes({ ...turn, site, keystrokes, corrections, tabs: 1 }),
    await countBytes({ ...turn, site, keystrokes, corrections, tabs: 2 }),
  ];
  const results = await takeTurns(1, once, Object.keys(SOCKETS));
  console.log(`\n### ${keystrokes} keystrokes in a text with ${corrections} past corrections\n`);
  console.log('Bytes to and from the server, including WebSocket framing.\n');
  table(
    [PROVIDER, 'in the only tab', 'in the second of two tabs'],
    [...results].map(([contender, [bytes]]) => [SOCKETS[contender], ...bytes]),
  );
}

async function countBytes({ keystrokes, corrections, ...options }) {
  const { browser, site } = options;
  const room = randomUUID();
  const text = getYDoc(room).getText('text');
  for (let made = 0; made < corrections; made += 1) {
    // The letter that stays keeps Yjs from merging this deletion with the next.
    text.insert(text.length, 'ab');
    text.delete(text.length - 1, 1);
  }
  const author = await openAuthor({ ...options, room });
  const before = site.socketBytes;
  for (let typed = 0; typed < keystrokes; typed += 1) {
    await author.evaluate(() => globalThis.page.type(1));
    await setTimeout(KEYSTROKE_MS);
  }
  await until(() => text.length === corrections + keystrokes, 'the server has every keystroke');
  await setTimeout(QUIET_MS);
  const bytes = site.socketBytes - before;
  await browser.closeTabs();
  return bytes;
}

/**
 * Measures how long a document's first and second tab take to sync. Both sockets are in one script.
 */
export async function printLoading({ site, runs, isSmoke }) {
  const once = (turn) => loadTwice({ ...turn, site, quietMs: isSmoke ? 0 : QUIET_MS });
  const results = await takeTurns(runs, once, Object.keys(SOCKETS));
  console.log('\n### A document is opened in one tab, and then in a second\n');
  console.log(`Milliseconds until \`synced\`; medians of ${runs}.\n`);
  const rows = [...results].map(([contender, list]) => [
    SOCKETS[contender],
    ...['sinceNavigationMs', 'sinceCreationMs'].flatMap((since) =>
      [0, 1].map((tab) => spread(list.map((tabs) => tabs[tab][since]))),
    ),
  ]);
  table(
    [
      PROVIDER,
      'first tab, from navigation',
      'second',
      'first tab, from creating the provider',
      'second',
    ],
    rows,
  );
}

async function loadTwice({ browser, site, contender, quietMs }) {
  const url = site.url('document', { contender, room: randomUUID() });
  const load = async () => {
    await setTimeout(quietMs);
    const tab = await openSynced(browser, url);
    return tab.evaluate(() => globalThis.page.loading);
  };
  return [await load(), await load()];
}

/**
 * Measures a burst from the second of two tabs to a provider in this process, on a plain WebSocket.
 */
export async function printBurst({ site, runs, updates }) {
  const once = (turn) => timeBurst({ ...turn, site, updates });
  const results = await takeTurns(runs, once, Object.keys(SOCKETS));
  console.log(`\n### A burst of ${updates} updates from the second of two tabs\n`);
  table(
    [PROVIDER, `ms until another client has them all; medians of ${runs}`],
    [...results].map(([contender, times]) => [SOCKETS[contender], spread(times)]),
  );
}

async function timeBurst({ updates, ...options }) {
  const room = randomUUID();
  const author = await openAuthor({ ...options, room, tabs: 2 });
  const doc = new Y.Doc();
  const url = new URL(options.site.url('')).origin.replace('http', 'ws');
  const outsider = new WebsocketProvider(url, room, doc, { WebSocketPolyfill: WebSocket });
  try {
    await until(() => outsider.synced, 'the outsider is synced');
    const startedAt = performance.now();
    await author.evaluate((count) => globalThis.page.type(count), updates);
    await until(() => doc.getText('text').length === updates, 'the outsider has every update');
    return performance.now() - startedAt;
  } finally {
    outsider.destroy();
    doc.destroy();
  }
}

/**
 * Opens `tabs` tabs and returns the last, which is in the foreground. With a shared socket, the
 * first leads.
 */
async function openAuthor({ browser, site, contender, room, tabs }) {
  await until(() => site.open === 0, 'the previous run’s sockets have closed');
  const url = site.url('document', { contender, room });
  for (let opened = 1; opened < tabs; opened += 1) await openSynced(browser, url);
  const author = await openSynced(browser, url);
  // Otherwise, a tab that had fallen back to a plain WebSocket would be measured as a shared one.
  const sockets = contender === 'shared' ? 1 : tabs;
  await until(() => site.open === sockets, `the server has ${sockets} sockets`);
  await setTimeout(QUIET_MS);
  return author;
}

/** Opens a tab and waits until its documents are synced. */
export async function openSynced(browser, url) {
  const tab = await browser.open(url, () => undefined);
  await until(() => tab.evaluate(() => globalThis.page?.isSynced), 'the tab is synced');
  return tab;
}
