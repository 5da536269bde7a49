import path from 'node:path';
import { expect, test } from 'vitest';
import { files, isProduct, read } from '../../test-support/source.ts';
import { visibleRuleIds } from './rule-ids.ts';

const markdown = files.filter((file) => file.endsWith('.md') && !file.endsWith('.api.md'));

test('links between documents resolve', () => {
  expect(markdown).not.toEqual([]);
  const broken = markdown.flatMap((file) =>
    linksOf(file)
      .filter((link) => !resolves(file, link))
      .map((link) => `${file}: ${link}`),
  );
  expect(broken).toEqual([]);
});

test('only the home page uses syntax that GitHub cannot render', () => {
  const siteOnly =
    /^\s*(<<<|:::).*|<!--\s*@include|\[\[toc]]|<(script|style|[A-Z]\w*)\b|\{#[\w-]+}|^> \[!\w+] .+/gm;
  const found = markdown
    .filter((file) => file !== 'docs/index.md')
    .flatMap((file) => {
      const text = proseOf(file).replace(/`[^`]+`|<!-- declare.*?-->/gs, '');
      return (text.match(siteOnly) ?? []).map((syntax) => `${file}: ${syntax}`);
    });
  expect(found).toEqual([]);
});

test('the pages for users show no rule ids', () => {
  const isForUsers = /^(README|SECURITY|packages\/\w+\/README|docs\/(index|guide|reference))\b/;
  const pages = markdown.filter((file) => isForUsers.test(file));
  expect(pages).toContain('docs/guide/guarantees.md');
  expect(pages.flatMap((page) => visibleRuleIds(page, read(page)))).toEqual([]);
});

test('no sample calls alert(), which blocks a leader until it is replaced', () => {
  const samples = files.filter(
    (file) => isProduct(file) || /\.(md|tsx|html)$/.test(file) || file.includes('/test/readme/'),
  );
  // Matches a call or a callback, but not a role or a mention in prose.
  const use = /(?<!`)\balert\(|[(,] ?(window\.)?alert\)/;
  expect(samples.filter((file) => use.test(read(file)))).toEqual([]);
});

test("the home page prints the README's examples, which other tests run", () => {
  const examplesOf = (file: string) => read(file).match(/^```ts\n.*?^```/gms) ?? [];
  const examples = examplesOf('docs/index.md');

  expect(examples).toHaveLength(3);
  expect(examplesOf('README.md')).toEqual(expect.arrayContaining(examples));
});

test('no page sends its readers to the registry for Doyen, which is not there', () => {
  const pages = markdown.filter((file) => /(^|\/)README\.md$|^docs\/(index|guide)\b/.test(file));
  const command = /\b(npx|npm install|(pnpm|yarn|bun) add) [^`\n]*@doyen\//;
  expect(pages.filter((page) => command.test(read(page)))).toEqual([]);
});

function proseOf(file: string): string {
  return read(file).replace(/```[\s\S]*?```/g, '');
}

function linksOf(file: string): string[] {
  const targets = /(?<=\]\(|^\[.+\]: |<\w[^>]* (?:href|src)=")[^)"\s]+/gm;
  const links = proseOf(file).match(targets) ?? [];
  return links.filter((link) => !/^(https?|mailto):/.test(link));
}

function resolves(file: string, link: string): boolean {
  const [target = '', anchor] = link.split('#');
  const resolved = target ? path.posix.join(path.posix.dirname(file), target) : file;
  const isFolder = files.some((other) => other.startsWith(`${resolved.replace(/\/$/, '')}/`));
  if (!files.includes(resolved)) return isFolder && !anchor;
  return !anchor || anchorsOf(resolved).includes(anchor);
}

/** Returns the anchors that GitHub generates for a file's headings. */
function anchorsOf(file: string): string[] {
  const headings = [...proseOf(file).matchAll(/^#+ (.+)$/gm)].map((match) => match[1] ?? '');
  return headings.map((heading) =>
    heading
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, '')
      .replace(/ /g, '-'),
  );
}
