// Runs the schedules of replicated() from a bundle of the packages' sources, so they need no build.
import { rmSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { root } from '../test-support/programs/workspace.mjs';

const directory = path.join(root, 'packages/room/test/replicated/schedules');
const outfile = path.join(root, `.cache/sim-replicated-${process.pid}.mjs`);
await build({
  entryPoints: [path.join(directory, 'main.ts')],
  bundle: true,
  platform: 'node',
  format: 'esm',
  conditions: ['doyen-source'],
  external: ['esbuild'],
  define: { 'import.meta.dirname': JSON.stringify(directory) },
  outfile,
});
process.on('exit', () => rmSync(outfile, { force: true }));
await import(pathToFileURL(outfile).href);
