// Bundles the built core into dist/doyen.js, for pages without a bundler.
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { build } from 'esbuild';
import { root } from '../../test-support/programs/workspace.mjs';
import { bundledLicenses } from './licenses.mjs';

const ENTRY = `export * from './features/shared/index.js';
export * from './engines/tabs/index.js';
export * from './features/service/index.js';
export { indexedDbStore, memoryStore } from './store/index.js';
export { createFenceStore, FencedError, httpFence, indexedDbFence } from './fence/index.js';
`;

const dist = path.join(root, 'packages/core/dist');
const { outputFiles, metafile } = await build({
  stdin: { contents: ENTRY, resolveDir: dist },
  absWorkingDir: root,
  bundle: true,
  format: 'esm',
  target: 'es2022',
  minify: true,
  define: { 'process.env.NODE_ENV': '"production"' },
  metafile: true,
  write: false,
});
// The file is copied on its own, so it must carry the license of everything in it.
const own = `@doyen/core\n\n${readFileSync(path.join(root, 'LICENSE'), 'utf8')}`;
const licenses = `/*!\n${own}\n${bundledLicenses(metafile, root)}*/\n`;
writeFileSync(path.join(dist, 'doyen.js'), outputFiles[0].text + licenses);
writeFileSync(path.join(dist, 'doyen.d.ts'), ENTRY.replaceAll("'./", "'./types/"));
