import { gzipBytes, use } from '../sizes.mjs';
import { table } from '../statistics.mjs';
import { versionOf } from './contenders.mjs';
import { PROVIDERS } from './documents.mjs';

const JOIN = use('@doyen/core/tabs', ['join']);
const MESH = [use('@doyen/core', ['join']), use('@doyen/webrtc', ['webrtc'])];
const SHARED = ['yjs', 'y-protocols/*', 'lib0/*'];

/** Prints each library's bundle size. */
export async function printBundles() {
  const sized = async (label, lines) => [label, kilobytes(await gzipBytes(lines))];
  const elector = ['BroadcastChannel', 'createLeaderElection'];
  console.log('\n### Bundle sizes: minified, then gzip at level 9\n');
  table(
    ['', 'gzip'],
    [
      ['bare `navigator.locks`', '0 kB'],
      await sized('Doyen: `join`', [JOIN]),
      await sized(
        `broadcast-channel ${versionOf('broadcast-channel')}: \`${elector.join('`, `')}\``,
        [use('broadcast-channel', elector)],
      ),
      await sized(`tab-election ${versionOf('tab-election')}: \`Tab\``, [
        use('tab-election', ['Tab']),
      ]),
    ],
  );
  await printProviders();
}

/** Whether an app passes `node` is decided at run time, so the provider always includes `join()` for tabs. */
async function printProviders() {
  const size = (lines) => gzipBytes(lines, { external: SHARED });
  const added = async (label, app, provider = use('@doyen/yjs', ['doyenProvider'])) => {
    const [without, total] = [app.length > 0 ? await size(app) : 0, await size([...app, provider])];
    return [label, kilobytes(total - without), kilobytes(total)];
  };
  console.log('\n### Yjs providers: the same, without yjs, y-protocols and lib0\n');
  table(
    ['', 'the provider adds', 'total'],
    [
      await added(PROVIDERS['y-websocket'], [], use('y-websocket', ['WebsocketProvider'])),
      await added('Doyen, without `node`', []),
      await added('Doyen, with a `node` of tabs', [JOIN]),
      await added('Doyen, with a `node` of a WebRTC mesh', MESH),
      await added('Doyen, beside `joinRoom()`', [use('@doyen/room', ['joinRoom'])]),
    ],
  );
}

function kilobytes(bytes) {
  return `${(bytes / 1000).toFixed(2)} kB`;
}
