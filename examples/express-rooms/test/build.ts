import path from 'node:path';
import { build as buildServer } from 'esbuild';
import { build as buildPages } from 'vite';

const root = path.join(import.meta.dirname, '..');
/** Inside the example, so that the server finds its dependencies. */
const folder = path.join(root, 'node_modules/.built');

/** Builds the example's server and pages. Returns the script that starts them. */
export async function buildExample(): Promise<string> {
  await buildPages({
    root,
    configFile: false,
    logLevel: 'error',
    build: { outDir: path.join(folder, 'public'), reportCompressedSize: false },
  });

  const outfile = path.join(folder, 'start.mjs');
  await buildServer({
    entryPoints: [path.join(import.meta.dirname, 'start-built.ts')],
    outfile,
    bundle: true,
    format: 'esm',
    platform: 'node',
    packages: 'external',
  });
  return outfile;
}
