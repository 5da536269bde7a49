import { createRequire } from 'node:module';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { root } from '../../test-support/programs/workspace.mjs';

const { resolve } = createRequire(path.join(process.env.CHECKOUT ?? root, 'bench/package.json'));

/** Imports a built package from the checkout that this process measures. */
export function importFromCheckout(name) {
  return import(pathToFileURL(resolve(name)).href);
}

/** Maps a label to each `CHECKOUT`. `DOYEN_BASELINE` is the path of another built checkout. */
export function checkoutsToCompare() {
  const { DOYEN_BASELINE } = process.env;
  return DOYEN_BASELINE ? { before: path.resolve(DOYEN_BASELINE), now: root } : { now: root };
}
