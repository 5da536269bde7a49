import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { preview } from 'vite';
import { root } from '../../test-support/programs/workspace.mjs';

/** The base path of the copy that the demo serves and the browser tests visit. */
export const BASE = '/docs/';
const outDir = path.join(root, 'docs/.cache/preview');
const BUILD_LIMIT_MS = 600_000;

/** @param {AbortSignal} [signal] Stops the build. */
export async function buildPreview(signal) {
  await promisify(execFile)(process.execPath, ['scripts/docs.mjs', '--build', '--outDir', outDir], {
    cwd: root,
    env: { ...process.env, NODE_ENV: 'production', DOCS_BASE: BASE, DOCS_IN_DEMO: '1' },
    timeout: BUILD_LIMIT_MS,
    signal,
  });
}

/** Serves the output of `buildPreview()` on a free loopback port. */
export function servePreview() {
  return preview({
    configFile: false,
    base: BASE,
    appType: 'mpa',
    build: { outDir },
    // The demo forwards requests from other devices, which may use any host name.
    preview: { host: '127.0.0.1', port: 0, allowedHosts: true },
  });
}
