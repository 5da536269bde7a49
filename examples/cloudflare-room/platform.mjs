import { readFileSync } from 'node:fs';
import path from 'node:path';
import { startWorkerd } from '../../test-support/programs/workerd.mjs';

/**
 * Runs the Worker locally in workerd, with the bindings and static files from `wrangler.jsonc`.
 *
 * @param {{ folder: string, port?: number }} options
 */
export async function startPlatform({ folder, port = 0 }) {
  const contents = `
    import worker from './worker.js';
    export * from './worker.js';
    const assets = ${JSON.stringify(await buildAssets())};
    export default {
      fetch(request, env) {
        const [type, body] = assets[new URL(request.url).pathname] ?? [];
        return body ? new Response(body, { headers: { 'content-type': type } }) : worker.fetch(request, env);
      },
    };`;
  const adminKey = crypto.randomUUID();
  const workerd = await startWorkerd({
    folder,
    port,
    source: { stdin: { contents, resolveDir: import.meta.dirname } },
    objects: { ROOMS: 'Room', SIGNALING: 'Signaling', ACCOUNTS: 'Accounts' },
    vars: { ADMIN_KEY: adminKey },
  });
  const origin = `http://127.0.0.1:${workerd.port}`;
  const headers = { authorization: `Bearer ${adminKey}` };
  const administer = async (method, user) =>
    (await fetch(`${origin}/users/${user}`, { method, headers })).text();
  return { ...workerd, origin, adminKey, administer };
}

async function buildAssets() {
  // Imported late because it may only just have been installed.
  const { build } = await import('esbuild');
  const { outputFiles } = await build({
    entryPoints: [path.join(import.meta.dirname, 'page.js')],
    bundle: true,
    format: 'esm',
    conditions: ['doyen-source'],
    write: false,
  });
  return {
    '/': ['text/html', readFileSync(path.join(import.meta.dirname, 'public/index.html'), 'utf8')],
    '/dist/page.js': ['text/javascript', outputFiles[0].text],
  };
}
