import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { codeToHtml } from 'shiki';
import type { Plugin } from 'vite';

const MARKER = /<!-- listing: (\S+) -->/;
const THEMES = { light: 'github-light-high-contrast', dark: 'github-dark-default' };

/**
 * Replaces `<!-- listing: FILE -->` with that file, highlighted, so that a page shows the code it
 * runs.
 */
export function listing(): Plugin {
  return {
    name: 'listing',
    async transformIndexHtml(html, { filename }) {
      const file = MARKER.exec(html)?.[1];
      if (!file) return html;
      const source = await readFile(path.resolve(path.dirname(filename), file), 'utf8');
      const options = { lang: 'ts', themes: THEMES, defaultColor: false } as const;
      const highlighted = await codeToHtml(source.trim(), options);
      // A string would have its `$` patterns expanded.
      return html.replace(MARKER, () => highlighted);
    },
  };
}
