import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { build } from 'esbuild';
import { root } from '../scripts/workspace.mjs';
import { table } from './statistics.mjs';

const LARGEST_COUNT = 20;
/** A page that meets other devices imports these. */
export const CORE = ['join', 'oldestNode', 'memory'];
const SIMPLE_PEER = ['simple-peer', 'simple-peer/*'];

/** What a user's bundler makes of an import, minified and gzipped. */
export async function run({ isSmoke }) {
  const forTabs = [use('@doyen/core/tabs', ['join'])];
  const tabs = await gzipBytes(forTabs);
  const calls = [use('@doyen/core/service', ['service', 'state']), ...forTabs];
  const service = (await gzipBytes(calls)) - tabs;
  const fallback = (await gzipBytes(forTabs, { hasLateParts: true })) - tabs;
  const forDevices = [use('@doyen/core', CORE)];
  const core = await gzipBytes(forDevices);
  const extras = (await gzipBytes(forDevices, { hasLateParts: true })) - core;
  const quorum = (await gzipBytes([use('@doyen/core', [...CORE, 'quorum'])])) - core;
  const both = [use('@doyen/core', CORE), use('@doyen/webrtc', ['webrtc'])];
  const webrtc = (await gzipBytes(both, { external: SIMPLE_PEER })) - core;
  table(
    ['imported', 'gzip', 'budget', 'met'],
    [
      ['tabs of one browser: `join` of `@doyen/core/tabs`', ...judged(tabs, 9)],
      ['what that loads besides, only where there are no Web Locks', ...judged(fallback)],
      [
        'added to the first by `service` and `state` of `@doyen/core/service`',
        ...judged(service, 3),
      ],
      ['several devices: `join`, `oldestNode`, `memory` of `@doyen/core`', ...judged(core, 17)],
      [
        'what that loads besides, only with more options than a name and a transport',
        ...judged(extras),
      ],
      ['added by `quorum`', ...judged(quorum, 10)],
      ['added by `webrtc`, without simple-peer', ...judged(webrtc, 9)],
      [
        '`join`, `oldestNode`, `memory`, `webrtc`, with simple-peer',
        ...judged(await gzipBytes(both)),
      ],
    ],
  );
  printLines();
  if (isSmoke) return;
  await printLargest('`join` of `@doyen/core/tabs`', forTabs);
  await printLargest('`join`, `oldestNode`, `memory`, `webrtc`', both);
}

function judged(bytes, budgetKb) {
  const kilobytes = `${(bytes / 1000).toFixed(2)} kB`;
  if (budgetKb === undefined) return [kilobytes, '', ''];
  return [kilobytes, `${budgetKb} kB`, bytes <= budgetKb * 1000 ? 'yes' : '**no**'];
}

/** All lines, comments and empty ones too. */
function printLines() {
  const folder = path.join(root, 'packages/core/src/machine');
  const files = readdirSync(folder, { recursive: true }).filter((file) => file.endsWith('.ts'));
  const count = (isVotes) =>
    files
      .filter((file) => file.includes('by-vote') === isVotes)
      .flatMap((file) => readFileSync(path.join(folder, file), 'utf8').match(/\n/g)).length;
  console.log();
  table(
    ['source', 'lines', 'budget'],
    [
      ['the machine without votes', count(false), 3000],
      ['votes', count(true), 2800],
    ],
  );
}

async function printLargest(what, lines) {
  console.log(`\nThe largest modules of ${what}, minified, before gzip:\n`);
  const { metafile } = await bundle(lines, { external: SIMPLE_PEER });
  const [{ inputs }] = Object.values(metafile.outputs);
  const sizes = Object.entries(inputs)
    .map(([file, { bytesInOutput }]) => [file.replace(/^.*node_modules\//, ''), bytesInOutput])
    .sort((one, other) => other[1] - one[1]);
  table(['module', 'bytes'], sizes.slice(0, LARGEST_COUNT));
}

export function use(from, names) {
  return `export { ${names.join(', ')} } from '${from}';`;
}

/** `hasLateParts`: with what the page loads by `import()`, if ever. */
export async function gzipBytes(lines, options) {
  const { outputFiles } = await bundle(lines, options);
  return gzipSync(outputFiles[0].contents, { level: 9 }).length;
}

/** `others`: more options of esbuild. */
export function bundle(lines, { external = [], hasLateParts = false, ...others } = {}) {
  return build({
    stdin: { contents: lines.join('\n'), resolveDir: path.join(root, 'bench') },
    bundle: true,
    minify: true,
    write: false,
    format: 'esm',
    platform: 'browser',
    target: 'es2022',
    legalComments: 'none',
    external,
    plugins: hasLateParts ? [] : [WITHOUT_LATE_PARTS],
    metafile: true,
    absWorkingDir: root,
    ...others,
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
