import { readFileSync } from 'node:fs';
import path from 'node:path';

// In a jsdom test, Vite would rewrite `new URL('../', import.meta.url)` to an HTTP address.
const ROOT = path.join(import.meta.dirname, '..');

/**
 * Returns the first code block in a Markdown file that contains `marker`. Skips embedded copies.
 *
 * @param {string} file
 * @param {string} marker
 */
export function readSnippet(file, marker) {
  const blocks = readFileSync(path.resolve(ROOT, file), 'utf8').matchAll(
    /^```(?:js|tsx?|html|nginx)\n(.*?)^```/gms,
  );
  const snippet = [...blocks].map(([, code]) => code).find((code) => code?.includes(marker));
  if (snippet === undefined) throw new Error(`No code block in ${file} contains ${marker}`);
  return snippet;
}
