import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { build } from 'esbuild';
import { APPS, bundleSize } from '../test-support/bundle-size.mjs';
import { root } from '../test-support/programs/workspace.mjs';
import { table } from './statistics.mjs';

const LARGEST_COUNT = 20;

/** Prints the download size of Vite production builds, and the modules that contribute most. */
export async function run({ isSmoke }) {
  const rows = [];
  for (const [name, imports] of Object.entries(APPS).slice(0, isSmoke ? 1 : undefined)) {
    rows.push([name, `${((await bundleSize(imports)) / 1000).toFixed(1)} kB`]);
  }
  table(['application', 'gzip'], rows);
  if (isSmoke) return;
  for (const name of ['tabs', 'mesh + webrtc']) {
    await printLargest(
      name,
      Object.entries(APPS[name]).map(([from, names]) => use(from, names)),
    );
  }
}

async function printLargest(what, lines) {
  console.log(`\nThe largest modules of ${what}, minified, before gzip:\n`);
  const { metafile } = await bundle(lines);
  const [{ inputs }] = Object.values(metafile.outputs);
  const sizes = Object.entries(inputs)
    .map(([file, { bytesInOutput }]) => [file.replace(/^.*node_modules\//, ''), bytesInOutput])
    .sort((one, other) => other[1] - one[1]);
  table(['module', 'bytes'], sizes.slice(0, LARGEST_COUNT));
}

export function use(from, names) {
  return `export { ${names.join(', ')} } from '${from}';`;
}

/** Returns the gzipped size, without dynamic imports. */
export async function gzipBytes(lines) {
  const { outputFiles } = await bundle(lines);
  return gzipSync(outputFiles[0].contents, { level: 9 }).length;
}

/** Bundles `lines`. `hasLateParts` includes dynamic imports. */
export function bundle(lines, { hasLateParts = false } = {}) {
  return build({
    stdin: { contents: lines.join('\n'), resolveDir: path.join(root, 'bench') },
    bundle: true,
    minify: true,
    write: false,
    format: 'esm',
    platform: 'browser',
    target: 'es2022',
    legalComments: 'none',
    plugins: hasLateParts ? [] : [WITHOUT_LATE_PARTS],
    metafile: true,
    absWorkingDir: root,
  });
}

const WITHOUT_LATE_PARTS = {
  name: 'without-late-parts',
  setup({ onResolve }) {
    onResolve({ filter: /^/ }, ({ kind, path: name }) =>
      kind === 'dynamic-import' ? { path: name, external: true } : undefined,
    );
  },
};
