import { fileURLToPath } from 'node:url';
import { startWorkerd } from '../../test-support/programs/workerd.mjs';

/**
 * Runs the worker locally in workerd, with the bindings from `wrangler.jsonc`.
 *
 * @param {{ folder: string, secret: string, port?: number }} options
 */
export function startPlatform({ folder, secret, port = 0 }) {
  const entryPoints = [fileURLToPath(new URL('worker.js', import.meta.url))];
  const objects = { VOTER: 'Voter' };
  return startWorkerd({
    folder,
    source: { entryPoints },
    objects,
    vars: { SECRET: secret },
    host: '*',
    port,
  });
}
