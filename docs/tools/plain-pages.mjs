import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { createMarkdownRenderer, resolveConfig } from 'vitepress';
import { root } from '../../test-support/programs/workspace.mjs';
import { BASE } from './preview.mjs';

const docs = path.join(root, 'docs');
/** The build writes these pages, so they may be missing or out of date. */
const GENERATED = 'reference/api/';
const THEME_STYLES = [
  'vars',
  'base',
  'components/custom-block',
  'components/vp-code-group',
  'components/vp-doc',
];

/** Switches the tabs of code groups, which is otherwise the theme's job. */
const CODE_GROUPS = `<script>
  addEventListener('change', ({ target }) => {
    const group = target.closest('.vp-code-group');
    const blocks = group.querySelector('.blocks').children;
    group.querySelectorAll('input').forEach((tab, at) => blocks[at].classList.toggle('active', tab.checked));
  });
</script>`;

/**
 * Renders the handwritten pages straight from their Markdown, for reading while the site builds.
 * They have no search, syntax highlighting or Vue components.
 *
 * @returns {Promise<(pathname: string) => string | undefined>} A function that returns the HTML for
 * a URL path, or `undefined` if only the built site has it.
 */
export async function loadPlainPages() {
  const { pages, markdown, site } = await resolveConfig(docs);
  // Loading the highlighter and its grammars would take longer than everything else here.
  const md = await createMarkdownRenderer(docs, { ...markdown, highlight: () => '' }, BASE);
  const style = `<style>${styles()}</style>`;
  const nav = navigation(site.themeConfig.sidebar['/guide/']);
  return (pathname) => {
    const relativePath = pathname.slice(BASE.length).replace(/\.html$/, '.md') || 'index.md';
    if (!pages.includes(relativePath) || relativePath.startsWith(GENERATED)) return undefined;
    const file = path.join(docs, relativePath);
    const content = md.render(readFileSync(file, 'utf8'), { path: file, relativePath });
    return `${style}<div class="plain-page"><div class="vp-doc">${content}</div>${nav}</div>${CODE_GROUPS}`;
  };
}

function styles() {
  const { resolve } = createRequire(import.meta.url);
  return THEME_STYLES.map((name) =>
    resolve(`vitepress/dist/client/theme-default/styles/${name}.css`),
  )
    .concat(path.join(docs, '.vitepress/theme/style.css'), path.join(docs, 'tools/plain-pages.css'))
    .map((file) => readFileSync(file, 'utf8'))
    .join('\n');
}

/** @param {{ text: string, items: { text: string, link: string }[] }[]} groups */
function navigation(groups) {
  const sections = groups.map(({ text, items }) => {
    const links = items.map(
      ({ text, link }) =>
        `<a href="${BASE}${link.slice(1)}${link.endsWith('/') ? '' : '.html'}">${text}</a>`,
    );
    return `<strong>${text}</strong>${links.join('')}`;
  });
  return `<nav aria-label="Guides"><a href="/">Demo</a>${sections.join('')}</nav>`;
}
