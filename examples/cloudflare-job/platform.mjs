import path from 'node:path';
import { startWorkerd } from '../../test-support/programs/workerd.mjs';

/**
 * Runs the Worker locally in workerd, with the bindings from `wrangler.jsonc`.
 *
 * @param {{ folder: string, print?: (text: string) => void }} options
 */
export function startPlatform(options) {
  const entryPoints = [path.join(import.meta.dirname, 'worker.js')];
  return startWorkerd({ ...options, source: { entryPoints }, objects: { REPLICAS: 'Replica' } });
}
