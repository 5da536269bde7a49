import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { build } from 'vite';
import { root } from './programs/workspace.mjs';

export const RECORD_FILE = path.join(root, 'bench/sizes.json');

const TABS = { '@doyen/core/tabs': ['join'] };
const SERVICE = { '@doyen/core/service': ['service'] };

/** The imports of each measured application, by entry point. */
export const APPS = {
  shared: { '@doyen/core/shared': ['shared'] },
  'shared + inWorker': { '@doyen/core/shared': ['shared', 'inWorker'] },
  'shared + sharedFeed': { '@doyen/core/shared': ['shared', 'sharedFeed'] },
  sharedSocket: { '@doyen/yjs': ['sharedSocket'] },
  sharedDocuments: { '@doyen/yjs': ['sharedDocuments'] },
  tabs: TABS,
  'tabs + service': { ...TABS, ...SERVICE },
  'tabs + replicated': { ...TABS, '@doyen/room/replicated': ['replicated'] },
  mesh: { '@doyen/core': ['join', 'memory'] },
  'mesh + quorum': { '@doyen/core': ['join', 'memory', 'quorum'] },
  'mesh + service': { '@doyen/core': ['join', 'memory'], ...SERVICE },
  'mesh + webrtc': { '@doyen/core': ['join'], '@doyen/webrtc': ['webrtc'] },
  room: { '@doyen/room': ['joinRoom'] },
};

/** Loaded only on plain HTTP. Every other `import()` counts toward the size. */
const OPTIONAL_CHUNKS = new Set(['without-locks']);

/**
 * Returns the gzipped bytes that a Vite production build downloads before its first call can
 * succeed. The packages must be built.
 *
 * @param {Record<string, string[]>} imports
 */
export async function bundleSize(imports) {
  const chunks = await buildApp(imports);
  const byFile = new Map(chunks.map((chunk) => [chunk.fileName, chunk]));
  const loaded = new Set(chunks.filter(({ isEntry }) => isEntry));
  let bytes = 0;
  for (const chunk of loaded) {
    bytes += gzipSync(chunk.code, { level: 9 }).length;
    const lazy = chunk.dynamicImports.filter((file) => !OPTIONAL_CHUNKS.has(byFile.get(file).name));
    for (const file of [...chunk.imports, ...lazy])
      if (byFile.has(file)) loaded.add(byFile.get(file));
  }
  return bytes;
}

/**
 * Returns the files that contribute code to any chunk of a Vite production build.
 *
 * @param {Record<string, string[]>} imports
 * @returns {Promise<string[]>}
 */
export async function bundledFiles(imports) {
  const chunks = await buildApp(imports);
  return chunks
    .flatMap(({ modules }) => Object.entries(modules))
    .filter(([, { renderedLength }]) => renderedLength > 0)
    .map(([file]) => file);
}

async function buildApp(imports) {
  // A virtual file in bench/, which depends on the packages as an application would.
  const input = path.join(root, 'bench/app.js');
  const code = [
    ...Object.entries(imports).map(([from, names]) => `import { ${names} } from '${from}';`),
    `globalThis.app = [${Object.values(imports).flat()}];`,
  ].join('\n');
  const plugin = {
    name: 'app',
    resolveId: (id) => (id === input ? id : null),
    load: (id) => (id === input ? code : null),
  };
  // An application that uses a Yjs provider has Yjs anyway, so it counts only if it is listed.
  const external = 'yjs' in imports ? [] : ['yjs'];
  const { output } = await build({
    configFile: false,
    logLevel: 'error',
    publicDir: false,
    plugins: [plugin],
    build: { write: false, rolldownOptions: { input, external } },
  });
  return output.filter(({ type }) => type === 'chunk');
}
