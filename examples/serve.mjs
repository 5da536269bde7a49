// Serves a browser example, installing dependencies first if necessary.
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { install, nodeProblem } from '../scripts/workspace.mjs';

const root = path.dirname(fileURLToPath(import.meta.url));

/**
 * Serves the example `name` on the first free port starting at `port`; 0 picks any port.
 * Requests under `/api` go to `handle`.
 *
 * @param {string} name
 * @param {{ port?: number, handle?: import('node:http').RequestListener }} [options]
 */
export async function serve(name, { port = 5180, handle } = {}) {
  const problem = nodeProblem();
  if (problem) throw new Error(problem);
  if (!(await install())) throw new Error('The dependencies could not be installed.');
  // Imported late because it may only just have been installed.
  const { createServer } = await import('vite');
  const server = await createServer({
    root,
    configFile: false,
    logLevel: 'warn',
    server: { host: true, port, hmr: false },
    // Use the packages' sources, and skip dependency discovery because it reloads the page.
    resolve: { conditions: ['doyen-source', 'module', 'browser', 'development|production'] },
    optimizeDeps: { noDiscovery: true },
    plugins: [
      { name: 'example', configureServer: ({ middlewares }) => answer(middlewares, handle) },
    ],
  });
  await server.listen();
  const { local = [], network = [] } = server.resolvedUrls ?? {};
  const pageOf = (/** @type {string} */ url) => `${url}${name}/`;
  return { local: local.map(pageOf), network: network.map(pageOf), close: () => server.close() };
}

/**
 * Serves an example and prints its URLs.
 *
 * @param {string} name
 * @param {import('node:http').RequestListener} [handle]
 */
export async function serveForever(name, handle) {
  const { local, network } = await serve(name, { handle });
  console.log(`\nOpen this address in several tabs:\n\n  ${[...local, ...network].join('\n  ')}\n`);
}

/**
 * @param {import('vite').Connect.Server} middlewares
 * @param {import('node:http').RequestListener | undefined} handle
 */
function answer(middlewares, handle) {
  if (handle) middlewares.use('/api', handle);
}
