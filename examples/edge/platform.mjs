import { fileURLToPath } from 'node:url';
import { startWorkerd } from '../../scripts/workerd.mjs';

/**
 * Runs the worker locally in workerd, with the bindings from `wrangler.jsonc`.
 *
 * @param {{ folder: string, port?: number }} options
 */
export function startPlatform({ folder, port = 0 }) {
  const entryPoints = [fileURLToPath(new URL('worker.js', import.meta.url))];
  const objects = { MEMBER: 'Member', VOTER: 'Voter' };
  return startWorkerd({ folder, source: { entryPoints }, objects, host: '*', port });
}
