import { fileURLToPath } from 'node:url';
import { build as bundle } from 'esbuild';

/** Bundles the Node peer into a directory from which its native modules resolve. */
export async function buildPeer(): Promise<string> {
  const outfile = fileURLToPath(new URL('../../node_modules/.cache/peer.mjs', import.meta.url));
  await bundle({
    entryPoints: [fileURLToPath(new URL('peer.ts', import.meta.url))],
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
    conditions: ['doyen-source'],
    external: ['node-datachannel', 'ws'],
  });
  return outfile;
}
