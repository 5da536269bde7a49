import { join } from '@doyen/core/tabs';
import { doyenProvider } from '@doyen/yjs';
import { WebsocketProvider } from 'y-websocket';
import * as Y from 'yjs';
import { wallClock } from '../wall-clock.mjs';

const url = location.origin.replace('http', 'ws');

/** Creates each provider as documented, with its defaults. */
const providers = {
  async doyen({ doc, room, browser }) {
    const node = await join({ cluster: `${room} of ${browser}` });
    return { provider: doyenProvider(doc, { node, room, url }), node };
  },

  'y-websocket': ({ doc, room }) => ({ provider: new WebsocketProvider(url, room, doc) }),
};

/** Opens a document, types on request, and reports its length after every change. */
async function main() {
  const clock = wallClock();
  const { contender, room, browser } = Object.fromEntries(new URLSearchParams(location.search));
  const doc = new Y.Doc();
  const text = doc.getText('text');
  const opened = await providers[contender]({ doc, room, browser });
  text.observe(() => void globalThis.report(text.length, clock()));
  globalThis.page = {
    get isSynced() {
      return opened.provider.synced;
    },
    get isLeader() {
      return opened.node?.leadership.isSelf ?? false;
    },
    get hasLeader() {
      return !opened.node || opened.node.leadership.current !== null;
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
