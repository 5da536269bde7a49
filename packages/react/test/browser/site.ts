import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { createElement } from 'react';
import { renderToString } from 'react-dom/server';
import { App } from './app/app.ts';

/** The app as a server renders it, with its script. React checks in development that both agree. */
export async function openSite(): Promise<{ url: string; html: string; close(): void }> {
  const { outputFiles } = await build({
    entryPoints: [fileURLToPath(new URL('app/main.ts', import.meta.url))],
    bundle: true,
    write: false,
    format: 'esm',
    conditions: ['doyen-source'],
    define: { 'process.env.NODE_ENV': '"development"' },
  });
  const html = renderToString(createElement(App));
  const page = `<!doctype html><link rel="icon" href="data:,"><main>${html}</main><script type="module" src="/main.js"></script>`;
  const server = createServer(({ url }, response) => {
    if (url === '/logout') response.setHeader('clear-site-data', '"storage"');
    const isScript = url === '/main.js';
    response.writeHead(200, { 'content-type': isScript ? 'text/javascript' : 'text/html' });
    response.end(isScript ? outputFiles[0]?.text : page);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  return { url: `http://localhost:${port}/`, html, close: () => server.close() };
}
