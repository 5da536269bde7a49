import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';

const ORIGIN = 'https://site.invalid';

/**
 * Throws if a built page refers to a missing file or anchor. Unlike the check in VitePress, this
 * covers anchors, the navigation, components and links that omit the base path. Links to the demo
 * are checked only if it has been built.
 *
 * @param {string} outDir
 * @param {string} base
 */
export function checkLinks(outDir, base) {
  const files = new Map(
    readdirSync(outDir, { recursive: true, encoding: 'utf8' }).map((file) => [
      base + file.replaceAll('\\', '/'),
      file.endsWith('.html') ? readFileSync(path.join(outDir, file), 'utf8') : '',
    ]),
  );
  const hasDemo = files.has(`${base}demo/index.html`);

  // Keyed by target, because a broken sidebar link appears on every page.
  const broken = new Map();
  for (const [page, html] of files) {
    for (const [, link] of html.matchAll(/<(?:a|img|link)\b[^>]*? (?:href|src)="([^"]*)"/g)) {
      const { origin, pathname, hash } = new URL(link, ORIGIN + page);
      if (origin !== ORIGIN || (!hasDemo && pathname.startsWith(`${base}demo/`))) continue;
      const target = files.get(decodeURI(pathname).replace(/\/$/, '/index.html'));
      const id = decodeURIComponent(hash.slice(1));
      if (target === undefined || (id && !target.includes(` id="${id}"`)))
        broken.set(pathname + hash, page);
    }
  }
  if (broken.size === 0) return;
  const lines = [...broken].map(([target, page]) => `  ${target} (linked from ${page})`);
  throw new Error(`The site has broken links:\n${lines.join('\n')}`);
}
