import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { folders } from '../release/packages.mjs';

/** Leaves out the exports without conditions: the manifest, and the core's bundle for a CDN. */
function builtEntryPoints(folder: string): string[] {
  const { exports } = JSON.parse(readFileSync(path.join(folder, 'package.json'), 'utf8'));
  return Object.values<string | { default: string }>(exports)
    .filter((entry) => typeof entry !== 'string')
    .map((entry) => path.join(folder, entry.default));
}

test('no entry point adds a process listener, or replaces a function of process, fs or globalThis', async () => {
  const files = folders.flatMap(builtEntryPoints);
  expect(files.length).toBeGreaterThan(folders.length);

  // This needs a new process, because Vitest has patched its own, and a module runs only once.
  const script = path.join(import.meta.dirname, 'report-side-effects.mjs');
  const { stdout } = await promisify(execFile)(process.execPath, [script, ...files]);

  expect(JSON.parse(stdout)).toEqual(Object.fromEntries(files.map((file) => [file, []])));
});
