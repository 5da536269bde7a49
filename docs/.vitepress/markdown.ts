import path from 'node:path';
import type { MarkdownOptions, MarkdownRenderer } from 'vitepress';
import { SAMPLES, samplePaths } from '../tools/embed.mjs';

/** Matches GitHub, so that the same anchors work in the repository and on the site. */
function slugify(heading: string): string {
  return heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');
}

/** Matches the source of a page of the demo, or the section that describes it on GitHub. */
const DEMO_PAGE = /^demo\/(?:(\w+)\.html|README\.md#the-(\w+))$/;

/** Makes a link to a page of the demo open that page. */
function openDemoPages(md: MarkdownRenderer): void {
  md.core.ruler.push('demo-pages', ({ tokens, env }) => {
    const folder = path.posix.dirname(env.relativePath ?? '');

    for (const link of tokens.flatMap(({ children }) => children ?? [])) {
      const file = path.posix.join('docs', folder, link.attrGet('href') ?? '');
      const [, source, section] = DEMO_PAGE.exec(file) ?? [];
      const page = source ?? section;
      if (!page) continue;

      // Some hosts redirect `demo/index.html` to `demo`, which costs a visitor a second redirect.
      const name = page === 'index' ? '' : `${page}.html`;
      link.attrSet('href', `${path.posix.relative(folder, 'demo')}/${name}`);
      // This keeps the site's router from handling the click.
      link.attrSet('target', '_self');
    }
  });
}

/** Pages link to files that are not part of the site. Shows their paths instead. */
function nameRepositoryFiles(md: MarkdownRenderer): void {
  md.core.ruler.push('repository-files', ({ tokens, env }) => {
    if (!/^(internals|guide|reference)\//.test(env.relativePath ?? '')) return;
    const inline = tokens.flatMap(({ children }) => children ?? []);
    for (const [index, open] of inline.entries()) {
      const href = open.attrGet('href');
      if (!href?.startsWith('../')) continue;
      const file = path.posix.join('docs', env.relativePath, '..', href);
      const close = inline.slice(index).find(({ type }) => type === 'link_close');
      if (file.startsWith('docs/') || !close) continue;
      open.type = 'text';
      close.type = 'html_inline';
      if (inline[index + 1]?.content !== file)
        close.content = ` (<code>${md.utils.escapeHtml(file)}</code>)`;
    }
  });
}

/**
 * GitHub needs the relative path of a picture in `public/`, but Vite warns unless it is absolute.
 */
function rootPublicImages(md: MarkdownRenderer): void {
  md.core.ruler.before('block', 'public-images', (state) => {
    state.src = state.src.replace(/]\(\.\.?\/public\//g, '](/');
  });
}

/** Shows a list of samples as tabs, including the files that the Markdown only links to. */
function groupSamples(md: MarkdownRenderer): void {
  md.core.ruler.before('block', 'samples', (state) => {
    state.src = state.src.replace(SAMPLES, (samples) => {
      const tabs = samplePaths(samples).map((file) => `<<< ${file}`);
      return ['::: code-group', ...tabs, ':::'].join('\n\n');
    });
  });
}

export const markdown: MarkdownOptions = {
  theme: { light: 'github-light-high-contrast', dark: 'github-dark-default' },
  anchor: { slugify },
  config: (md) =>
    md.use(openDemoPages).use(nameRepositoryFiles).use(rootPublicImages).use(groupSamples),
};
