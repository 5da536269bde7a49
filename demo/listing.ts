import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { codeToHtml, type ShikiTransformer } from 'shiki';
import type { Plugin } from 'vite';

const MARKER = /<!-- listing: (\S+)(?: marking (\S+))? -->/;
const THEMES = { light: 'github-light-high-contrast', dark: 'github-dark-default' };

/**
 * Replaces `<!-- listing: FILE -->` with that file, highlighted, so that a page shows the code it
 * runs. With `FILE marking PATTERN`, the lines that match get the class `marked`.
 */
export function listing(): Plugin {
  return {
    name: 'listing',
    async transformIndexHtml(html, { filename }) {
      const [, file, pattern] = MARKER.exec(html) ?? [];
      if (!file) return html;
      const source = await readFile(path.resolve(path.dirname(filename), file), 'utf8');

      // On a busy machine, the default time limit leaves the first line in one color.
      const options = {
        lang: 'ts',
        themes: THEMES,
        defaultColor: false,
        tokenizeTimeLimit: 0,
      } as const;
      const transformers = pattern ? [markLines(new RegExp(pattern))] : [];
      const highlighted = await codeToHtml(source.trim(), { ...options, transformers });
      // A string would have its `$` patterns expanded.
      return html.replace(MARKER, () => highlighted);
    },
  };
}

function markLines(pattern: RegExp): ShikiTransformer {
  return {
    line(element, number) {
      const text = this.source.split('\n')[number - 1] ?? '';
      if (pattern.test(text)) this.addClassToHast(element, 'marked');
    },
  };
}
