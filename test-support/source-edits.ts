import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { Plugin } from 'esbuild';

/** Replaces text that occurs exactly once in a file. */
export type Edit = readonly [file: string, from: string, to: string];

/** Makes esbuild bundle edited versions of files under `directory`. */
export function applyEdits(directory: string, edits: readonly Edit[]): Plugin {
  const edited = new Map<string, string>();
  for (const [name, from, to] of edits) {
    const file = path.join(directory, name);
    const parts = (edited.get(file) ?? readFileSync(file, 'utf8')).split(from);
    if (parts.length !== 2)
      throw new Error(`${name} contains "${from}" ${parts.length - 1} times. Update the edit.`);
    edited.set(file, parts.join(to));
  }
  return {
    name: 'apply-edits',
    setup: (bundler) =>
      bundler.onLoad({ filter: /\.ts$/ }, ({ path: file }) => {
        const contents = edited.get(file);
        return contents === undefined ? null : { contents, loader: 'ts' };
      }),
  };
}
