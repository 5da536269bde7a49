import path from 'node:path';
import ts from 'typescript-6';
import { beforeAll, expect, test } from 'vitest';
import {
  files,
  isCode,
  isProduct,
  lineCount,
  parse,
  place,
  read,
  visit,
} from '../../test-support/source.ts';

// Enforces docs/internals/CONVENTIONS.md. Import rules are in .dependency-cruiser.mjs.

const MAX_FUNCTION_LINES = 70;
const MAX_FILE_LINES = 600;

const code = files.filter(isCode);
const product = files.filter(isProduct);
const machine = files.filter((file) =>
  /^packages\/core\/src\/engines\/mesh\/machine\/.*\.ts$/.test(file),
);
const markdown = files.filter(
  (file) => file.endsWith('.md') && !file.startsWith('.changeset/') && !file.endsWith('.api.md'),
);

// Parse once up front, which can be slow on a busy machine.
beforeAll(() => {
  for (const file of code) parse(file);
}, 60_000);

/** Applies `judge` to every syntax node, and returns its findings with their locations. */
function violations(
  among: readonly string[],
  judge: (node: ts.Node) => string | false | undefined,
): string[] {
  const found: string[] = [];
  for (const file of among) {
    visit(parse(file), (node) => {
      const violation = judge(node);
      if (violation) found.push(`${place(node)} ${violation}`);
    });
  }
  return found;
}

test('no function is longer than 70 lines', () => {
  const found = violations(product, (node) => {
    if (!ts.isFunctionLike(node) || !('body' in node) || !node.body) return undefined;
    const lines = lineCount(node);
    return lines > MAX_FUNCTION_LINES && `${lines} lines`;
  });
  expect(found).toEqual([]);
});

test('no file is longer than 600 lines', () => {
  expect(code.filter((file) => lineCount(parse(file)) > MAX_FILE_LINES)).toEqual([]);
});

test('no file has a catch-all name such as utils', () => {
  const catchAll = /^(utils?|helpers?|misc|common)\.[a-z]+$/;
  expect(code.filter((file) => catchAll.test(path.basename(file)))).toEqual([]);
});

test('files are named in kebab-case', () => {
  const kebab = /^[a-z0-9]+(-[a-z0-9]+)*(\.[a-z]+)+$/;
  expect(code.filter((file) => !kebab.test(path.basename(file)))).toEqual([]);
});

test('the machine has no clock, no timer, no random source and no console', () => {
  const banned = new Set(
    'Date performance setTimeout setInterval setImmediate queueMicrotask crypto console globalThis'.split(
      ' ',
    ),
  );
  expect(machine).not.toEqual([]);
  const found = violations(machine, (node) => {
    if (ts.isPropertyAccessExpression(node) && node.getText() === 'Math.random') return 'random';
    if (!ts.isIdentifier(node) || !banned.has(node.text)) return undefined;
    const isName = ts.isPropertyAccessExpression(node.parent) && node.parent.name === node;
    return !isName && node.text;
  });
  expect(found).toEqual([]);
});

test('packages have no default exports', () => {
  const sources = product.filter((file) => /^packages\/[^/]+\/src\//.test(file));
  const found = violations(sources, (node) => {
    if (ts.isExportAssignment(node)) return 'export default';
    const modifiers = ts.canHaveModifiers(node) ? ts.getModifiers(node) : undefined;
    return modifiers?.some(({ kind }) => kind === ts.SyntaxKind.DefaultKeyword) && 'default';
  });
  expect(found).toEqual([]);
});

test('every to-do comment has an explanation', () => {
  // Built from parts so that this file does not match.
  const mark = new RegExp(
    `\\b(${['TO', 'FIX'].map((word) => `${word}DO|${word}ME`).join('|')})\\b`,
  );
  const found = code.flatMap((file) =>
    read(file)
      .split('\n')
      .filter((line) => mark.test(line) && !/: \S+ \S+ \S+/.test(line))
      .map((line) => `${file}: ${line.trim()}`),
  );
  expect(found).toEqual([]);
});

test('every Markdown file begins with its title', () => {
  expect(markdown).not.toEqual([]);
  const headingOrFrontMatter = /^(# |---\n(\w.*\n)*title: )\S/;
  expect(markdown.filter((file) => !headingOrFrontMatter.test(read(file)))).toEqual([]);
});

test('links between documents resolve', () => {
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

test('no sample calls alert(), which blocks a leader until it is replaced', () => {
  const samples = files.filter(
    (file) => isProduct(file) || /\.(md|tsx|html)$/.test(file) || file.includes('/test/readme/'),
  );
  // Matches a call or a callback, but not a role or a mention in prose.
  const use = /(?<!`)\balert\(|[(,] ?(window\.)?alert\)/;
  expect(samples.filter((file) => use.test(read(file)))).toEqual([]);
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
