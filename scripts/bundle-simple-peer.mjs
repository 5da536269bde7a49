// Bundles simple-peer's unmodified source for @doyen/webrtc, with small shims in place of the Node
// polyfills that make up most of its prebuilt file (docs/internals/design/network-and-yjs.md).
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { build } from 'esbuild';
import { root } from '../test-support/programs/workspace.mjs';
import { bundledLicenses } from './release/licenses.mjs';

/** The export of shims.ts that replaces each module. */
const SHIMS = {
  buffer: 'buffer',
  debug: 'debug',
  'queue-microtask': 'queueMicrotask',
  randombytes: 'randombytes',
  'readable-stream': 'stream',
};

const folder = path.join(root, 'packages/webrtc/simple-peer');

const shims = {
  name: 'shims',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^/ }, ({ path: name }) =>
      Object.hasOwn(SHIMS, name) ? { path: name, namespace: 'shim' } : undefined,
    );
    onLoad({ filter: /^/, namespace: 'shim' }, ({ path: name }) => ({
      contents: `module.exports = require('./shims.ts').${SHIMS[name]};`,
      resolveDir: folder,
    }));
  },
};

const { outputFiles, metafile } = await build({
  stdin: { contents: "export { default } from 'simple-peer';", resolveDir: folder },
  absWorkingDir: root,
  bundle: true,
  format: 'esm',
  target: 'es2022',
  legalComments: 'none',
  plugins: [shims],
  metafile: true,
  write: false,
});
const licenses = bundledLicenses(metafile, root);
update(path.join(folder, 'index.js'), `/*!\n${licenses}*/\n${outputFiles[0].text}`);
// Minifiers can strip the comment, and an application's license report reads only this file.
const own = readFileSync(path.join(root, 'LICENSE'), 'utf8');
update(path.join(folder, '../LICENSE'), `${own}\nThis package also contains:\n\n${licenses}`);

/** Leaves an unchanged file alone, because a test or a dev server may be reading it. */
function update(file, text) {
  if (!existsSync(file) || readFileSync(file, 'utf8') !== text) writeFileSync(file, text);
}
