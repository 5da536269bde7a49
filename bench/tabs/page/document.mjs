import { sharedSocket } from '@doyen/yjs';
import { WebsocketProvider } from 'y-websocket';
import * as Y from 'yjs';

const { contender, room } = Object.fromEntries(new URLSearchParams(location.search));
const doc = new Y.Doc();
// Each update contains the random client id twice. One id in 16 encodes a byte shorter, which would
// change the traffic by 8%, so set the top bit to fix its length.
doc.clientID = (doc.clientID | 0x8000_0000) >>> 0;
const text = doc.getText('text');
const createdAt = performance.now();
const provider = new WebsocketProvider(location.origin.replace('http', 'ws'), room, doc, {
  WebSocketPolyfill:
    contender === 'shared' ? sharedSocket('y-websocket', { user: null }) : WebSocket,
});
await new Promise((resolve) => provider.once('sync', resolve));
const syncedAt = performance.now();

globalThis.page = {
  loading: { sinceNavigationMs: syncedAt, sinceCreationMs: syncedAt - createdAt },
  get isSynced() {
    return provider.synced;
  },
  /** Appends `count` characters, each in an update of its own. */
  type(count) {
    for (let typed = 0; typed < count; typed += 1) text.insert(text.length, 'x');
  },
};
