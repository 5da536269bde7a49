import { setTimeout } from 'node:timers/promises';
import { spread, table } from '../statistics.mjs';
import { until } from '../until.mjs';
import { versionOf } from './contenders.mjs';
import { takeTurns } from './turns.mjs';

/** The Yjs providers under test, keyed by the page's `contender` parameter. */
export const PROVIDERS = {
  'y-websocket': `y-websocket ${versionOf('y-websocket')}`,
  doyen: 'Doyen, `doyenProvider()`',
};

/** Lets Chromium finish closing tabs and starting its spare renderer, which would compete for the CPU. */
const QUIET_MS = 500;

let rooms = 0;

/**
 * Measures how long a document's first and second tab take to sync. Both providers are in one script,
 * so the download is the same. Doyen's first run also creates the database of `browserKey()`.
 */
export async function printLoading({ site, runs, isSmoke }) {
  const once = (turn) => loadTwice({ ...turn, site, quietMs: isSmoke ? 0 : QUIET_MS });
  const results = await takeTurns(runs, once, Object.keys(PROVIDERS));
  console.log('\n### A document is opened in one tab, and then in a second\n');
  console.log(`Milliseconds until \`synced\`; medians of ${runs}.\n`);
  const rows = [...results].map(([contender, list]) => [
    PROVIDERS[contender],
    ...['sinceNavigationMs', 'sinceCreationMs'].flatMap((since) =>
      [0, 1].map((tab) => spread(list.map((tabs) => tabs[tab][since]))),
    ),
  ]);
  table(
    ['', 'first tab, from navigation', 'second', 'first tab, from creating the provider', 'second'],
    rows,
  );
}

async function loadTwice({ browser, site, contender, quietMs }) {
  const url = site.url('document', { contender, room: newRoom() });
  const load = async () => {
    await setTimeout(quietMs);
    const tab = await browser.open(url, () => undefined);
    await untilSynced([tab]);
    return tab.evaluate(() => globalThis.page.loading);
  };
  return [await load(), await load()];
}

/** Returns an unused room name. */
export function newRoom() {
  rooms += 1;
  return `bench-${rooms}`;
}

/** Waits until every page is synced. */
export async function untilSynced(tabs) {
  for (const tab of tabs) {
    const isReady = () => tab.evaluate(() => globalThis.page?.isSynced);
    await until(isReady, 'the document is synced with the server');
  }
}
