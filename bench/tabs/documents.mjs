import { until } from '../until.mjs';
import { versionOf } from './contenders.mjs';

/** The Yjs providers under test, keyed by the page's `contender` parameter. */
export const PROVIDERS = {
  'y-websocket': `y-websocket ${versionOf('y-websocket')}`,
  doyen: 'Doyen, `doyenProvider()`',
};

let rooms = 0;

/** Returns an unused room name. */
export function newRoom() {
  rooms += 1;
  return `bench-${rooms}`;
}

/** Waits until every page is synced and, if it uses Doyen, has a leader. */
export async function untilSynced(tabs) {
  for (const tab of tabs) {
    const isReady = () =>
      tab.evaluate(() => globalThis.page?.isSynced && globalThis.page.hasLeader);
    await until(isReady, 'the document is synced with the server');
  }
}
