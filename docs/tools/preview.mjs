import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { preview } from 'vite';
import { install, isInstalled, root } from '../../test-support/programs/workspace.mjs';

/** The base path of the copy that the demo serves and the browser tests visit. */
export const BASE = '/docs/';
export const outDir = path.join(root, 'docs/.cache/preview');
const PROJECT = 'doyen-docs';

/** `npm start` leaves out the site's dependencies. */
export function isPreviewInstalled() {
  return isInstalled(PROJECT);
}

export async function installPreview() {
  if (!(await install(PROJECT))) throw new Error('The dependencies could not be installed.');
}

/**
 * @param {AbortSignal} [signal] Stops the build.
 * @param {{ hasDemo?: boolean, output?: NodeJS.WritableStream }} [options] The demo itself has no
 * use for a static copy of itself. `output` gets the build's progress.
 */
export async function buildPreview(signal, { hasDemo = false, output } = {}) {
  const options = ['--build', '--outDir', outDir, ...(hasDemo ? [] : ['--without-demo'])];
  const build = promisify(execFile)(process.execPath, ['scripts/docs.mjs', ...options], {
    cwd: root,
    env: { ...process.env, NODE_ENV: 'production', DOCS_BASE: BASE },
    signal,
  });
  if (output) build.child.stdout?.pipe(output, { end: false });
  await build;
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
