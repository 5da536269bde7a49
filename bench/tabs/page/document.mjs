import { doyenProvider } from '@doyen/yjs';
import { WebsocketProvider } from 'y-websocket';
import * as Y from 'yjs';
import { wallClock } from '../wall-clock.mjs';

const url = location.origin.replace('http', 'ws');

/** Creates each provider as documented, with its defaults. */
const providers = {
  doyen: (doc, room) => doyenProvider(doc, { url, room }),
  'y-websocket': (doc, room) => new WebsocketProvider(url, room, doc),
};

/** Opens a document, types on request, and reports its length after every change. */
async function main() {
  const { contender, room } = Object.fromEntries(new URLSearchParams(location.search));
  const doc = new Y.Doc();
  const text = doc.getText('text');
  const createdAt = performance.now();
  const provider = providers[contender](doc, room);
  await new Promise((resolve) => provider.once('sync', resolve));
  const syncedAt = performance.now();
  // Calibrating blocks the page for several milliseconds, so it must not precede the sync.
  const clock = wallClock();
  text.observe(() => void globalThis.report(text.length, clock()));
  globalThis.page = {
    loading: { sinceNavigationMs: syncedAt, sinceCreationMs: syncedAt - createdAt },
    get isSynced() {
      return provider.synced;
    },
    get isLeader() {
      return provider.node?.leadership.isSelf ?? false;
    },
    /** Inserts a character and returns the timestamp. */
    type() {
      const at = clock();
      text.insert(text.length, 'x');
      return at;
    },
  };
}

await main();
