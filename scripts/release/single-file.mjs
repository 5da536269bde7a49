// Bundles the built core into dist/doyen.js, for pages without a bundler.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { build } from 'esbuild';
import { root } from '../workspace.mjs';

const ENTRY = `export * from './features/shared/index.js';
export * from './engines/tabs/index.js';
export * from './features/service/index.js';
export * from './features/replicated/index.js';
export { indexedDbStore, memoryStore } from './store/index.js';
export { createFenceStore, FencedError, httpFence, indexedDbFence } from './fence/index.js';
`;

const core = path.join(root, 'packages/core');
const dist = path.join(core, 'dist');
const { outputFiles, metafile } = await build({
  stdin: { contents: ENTRY, resolveDir: dist },
  bundle: true,
  format: 'esm',
  target: 'es2022',
  minify: true,
  define: { 'process.env.NODE_ENV': '"production"' },
  metafile: true,
  write: false,
});
writeFileSync(path.join(dist, 'doyen.js'), `${outputFiles[0].text}/*!\n${licenses()}*/\n`);
writeFileSync(path.join(dist, 'doyen.d.ts'), ENTRY.replaceAll("'./", "'./types/"));

/** The file is copied on its own, so it must carry the license of everything in it. */
function licenses() {
  const { dependencies } = JSON.parse(readFileSync(path.join(core, 'package.json'), 'utf8'));
  const inputs = Object.keys(Object.values(metafile.outputs)[0].inputs);
  const bundled = Object.keys(dependencies)
    .filter((name) => inputs.some((file) => file.includes(`node_modules/${name}/`)))
    .map((name) => [name, path.join(core, 'node_modules', name)]);
  return [['@doyen/core', root], ...bundled]
    .map(([name, folder]) => {
      const file = readdirSync(folder).find((entry) => entry.startsWith('LICENSE'));
      return `${name}\n\n${readFileSync(path.join(folder, file), 'utf8')}`;
    })
    .join('\n');
}
