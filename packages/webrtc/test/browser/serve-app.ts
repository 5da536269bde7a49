import { extname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build, defaultClientConditions, type InlineConfig } from 'vite';
import type { Network } from '../../../../test-support/network/network.mjs';
import { Site } from '../../../../test-support/site.ts';

/** Builds the app as any Vite user would, and serves it on loopback or in `network`. */
export async function serveApp(network?: Network): Promise<Site> {
  const result = await build({ ...APP, build: { write: false, reportCompressedSize: false } });
  const files = [result].flat().flatMap((bundle) => ('output' in bundle ? bundle.output : []));
  const site = await Site.listen(({ url = '/' }, response) => {
    const name = url.slice(1) || 'index.html';
    const file = files.find(({ fileName }) => fileName === name);
    const type = TYPES[extname(name)];
    if (!file || !type) return void response.writeHead(404).end();
    response.writeHead(200, { 'content-type': type });
    response.end(file.type === 'chunk' ? file.code : file.source);
  }, network);
  site.startSignaling();
  return site;
}

/** No shims or aliases: only the export condition that resolves workspace sources. */
export const APP: InlineConfig = {
  configFile: false,
  root: fileURLToPath(new URL('app', import.meta.url)),
  logLevel: 'error',
  resolve: { conditions: ['doyen-source', ...defaultClientConditions] },
};

const TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html',
  '.js': 'text/javascript',
};
