// Bundles simple-peer's unmodified source for @doyen/webrtc, with small shims in place of the Node
// polyfills that make up most of its prebuilt file (ADR 3).
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { build } from 'esbuild';
import { licenseComment } from './licenses.mjs';
import { root } from './workspace.mjs';

/** The export of shims.ts that replaces each module. */
const SHIMS = {
  buffer: 'buffer',
  debug: 'debug',
  'queue-microtask': 'queueMicrotask',
  randombytes: 'randombytes',
  'readable-stream': 'stream',
};

const folder = path.join(root, 'packages/webrtc/simple-peer');
const file = path.join(folder, 'index.js');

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
const code = licenseComment(metafile, root) + outputFiles[0].text;
// A test or a dev server in another process may be reading the file.
if (!existsSync(file) || readFileSync(file, 'utf8') !== code) writeFileSync(file, code);
