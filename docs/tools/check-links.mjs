import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';

const ORIGIN = 'https://site.invalid';

/**
 * Throws if a built page refers to a missing file or anchor. Unlike the check in VitePress, this
 * covers anchors, the navigation, components and links that omit the base path.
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
  // Keyed by target, because a broken sidebar link appears on every page.
  const broken = new Map();
  for (const [page, html] of files) {
    for (const [, link] of html.matchAll(/<(?:a|img|link)\b[^>]*? (?:href|src)="([^"]*)"/g)) {
      const { origin, pathname, hash } = new URL(link, ORIGIN + page);
      // The demo, which is not part of the build, is one level above the site.
      if (origin !== ORIGIN || link === `${base}../`) continue;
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
