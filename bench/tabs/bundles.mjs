import { gzipBytes, use } from '../sizes.mjs';
import { table } from '../statistics.mjs';
import { versionOf } from './contenders.mjs';

const JOIN = use('@doyen/core/tabs', ['join']);
const SHARED = ['yjs', 'y-protocols/*', 'lib0/*'];

/** Prints each library's bundle size. */
export async function printBundles() {
  const sized = async (label, lines, external) => {
    const bytes = await gzipBytes(lines, { external });
    return [label, `${(bytes / 1000).toFixed(2)} kB`];
  };
  const doyenProvider = use('@doyen/yjs', ['doyenProvider']);
  const websocketProvider = use('y-websocket', ['WebsocketProvider']);
  const elector = ['BroadcastChannel', 'createLeaderElection'];
  const yWebsocket = `y-websocket ${versionOf('y-websocket')}: \`WebsocketProvider\``;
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
      await sized(`${yWebsocket}, without yjs, y-protocols, lib0`, [websocketProvider], SHARED),
      await sized(
        'Doyen: `doyenProvider`, without those, y-websocket and the core',
        [doyenProvider],
        [...SHARED, 'y-websocket', '@doyen/core', '@doyen/core/*'],
      ),
      await sized(
        'Doyen: `doyenProvider`, `join`, with y-websocket, without yjs, y-protocols, lib0',
        [doyenProvider, JOIN],
        SHARED,
      ),
    ],
  );
}
