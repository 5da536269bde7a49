import { APPS, bundleSize } from '../../test-support/bundle-size.mjs';
import { gzipBytes, use } from '../sizes.mjs';
import { table } from '../statistics.mjs';
import { versionOf } from './contenders.mjs';

const JOIN = use('@doyen/core/tabs', ['join']);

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
}

/** Prints what `sharedSocket()` adds to the Vite build of an app that has yjs and a provider. */
export async function printSocketSizes() {
  const added = async (label, imports) => {
    const app = { yjs: ['Doc'], ...imports };
    const without = await bundleSize(app);
    const total = await bundleSize({ ...app, '@doyen/yjs': ['sharedSocket'] });
    return [label, ...[without, total, total - without].map(kilobytes)];
  };
  const yWebsocket = { 'y-websocket': ['WebsocketProvider'] };
  console.log('\n### Bundle sizes: a Vite build with yjs, then gzip at level 9\n');
  table(
    ['', 'without `sharedSocket()`', 'with it', 'added'],
    [
      await added(`y-websocket ${versionOf('y-websocket')}`, yWebsocket),
      await added(`Hocuspocus ${versionOf('@hocuspocus/provider')}`, {
        '@hocuspocus/provider': ['HocuspocusProvider', 'HocuspocusProviderWebsocket'],
      }),
      await added('y-websocket, in an app that has a WebRTC mesh', {
        ...yWebsocket,
        ...APPS['mesh + webrtc'],
      }),
    ],
  );
}

/** Prints what `sharedDocuments()` adds to `shared()`, and the size of an app that uses it. */
export async function printDocumentsSizes() {
  const ours = { '@doyen/yjs': ['sharedDocuments'] };
  const app = {
    yjs: ['Doc'],
    '@hocuspocus/provider': ['HocuspocusProvider', 'HocuspocusProviderWebsocket'],
  };
  const rival = { 'y-indexeddb': ['IndexeddbPersistence'] };
  const added = async (base) =>
    (await bundleSize({ ...base, ...ours })) - (await bundleSize({ ...base, ...APPS.shared }));
  console.log('\n### Bundle sizes: a Vite build, then gzip at level 9\n');
  table(
    ['', 'gzip'],
    [
      ['yjs, Hocuspocus and `sharedDocuments()`', await bundleSize({ ...app, ...ours })],
      ['yjs, Hocuspocus and y-indexeddb', await bundleSize({ ...app, ...rival })],
      ['what `sharedDocuments()` adds to `shared()`, without yjs', await added({})],
      ['the same in an app that has yjs and Hocuspocus', await added(app)],
    ].map(([label, bytes]) => [label, kilobytes(bytes)]),
  );
}

function kilobytes(bytes) {
  return `${(bytes / 1000).toFixed(2)} kB`;
}
