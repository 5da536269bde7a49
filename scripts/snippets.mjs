// Turns the code blocks of a Markdown file into a TypeScript program.
//
// - Each block is a module. If its first line is `// name.ts`, other blocks on the page can import
//   it as './name.ts'. The same goes for the page's embedded samples.
// - JavaScript blocks are modules too, but the compiler reports only their syntax errors.
// - Embedded copies, whose fences have a `[title]`, are skipped. Their sources are imported instead.
// - An HTML comment that starts with `declare` holds global declarations for its page.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import ts from 'typescript-6';
import { SAMPLES, samplePaths } from '../docs/tools/embed.mjs';
import { root } from '../test-support/programs/workspace.mjs';

/** Snippets exist only in memory, at a path from which the site's dependencies resolve. */
const FOLDER = path.join(root, 'docs').replaceAll('\\', '/');
const BLOCK = /^[ \t]*(`{3,})(jsx?|tsx?|typescript)\b(?! \[).*\n([\s\S]*?)^[ \t]*\1/gm;
const DECLARATIONS = /<!-- declare\n([\s\S]*?)-->/g;

const { options } = ts.convertCompilerOptionsFromJson(
  {
    strict: true,
    noEmit: true,
    allowJs: true,
    target: 'esnext',
    module: 'preserve',
    moduleDetection: 'force',
    jsx: 'react-jsx',
    allowImportingTsExtensions: true,
    types: ['node', 'vite/client'],
  },
  root,
);

/** Returns the absolute paths of the site's pages and the READMEs. */
export function markdownFiles() {
  const inside = (folder) => readdirSync(path.join(root, folder)).map((n) => `${folder}/${n}`);
  const packages = ['.', 'bench', 'demo', 'examples', ...inside('packages'), ...inside('examples')];
  return ['docs', 'docs/guide', 'docs/reference']
    .flatMap(inside)
    .concat(packages.map((folder) => `${folder}/README.md`))
    .map((file) => path.join(root, file))
    .filter((file) => file.endsWith('.md') && existsSync(file));
}

/**
 * Returns a page's modules by path, each with the line that precedes it in the page.
 *
 * @param {string} file
 * @returns {Map<string, { line: number, code: string, sample?: string }>}
 */
export function extract(file) {
  const text = readFileSync(file, 'utf8').replaceAll('\r\n', '\n');
  const lineOf = (match) => text.slice(0, match.index).split('\n').length;
  const modules = new Map();
  const add = (name, match, code, sample) => {
    const line = lineOf(match);
    // If a name repeats, imports resolve to its first block. The others are still checked.
    const unique = modules.has(`${FOLDER}/${name}`) ? name.replace(/\.\w+$/, `-${line}$&`) : name;
    modules.set(`${FOLDER}/${unique}`, { line, code, ...(sample && { sample }) });
  };
  for (const match of text.matchAll(DECLARATIONS)) add(`${lineOf(match)}.d.ts`, match, match[1]);
  for (const match of text.matchAll(BLOCK)) {
    const [, , language, code] = match;
    const name = /^\s*\/\/ (\w[\w./-]*\.[jt]sx?)\b/.exec(code)?.[1];
    add(name ?? `snippet.${language === 'typescript' ? 'ts' : language}`, match, code);
  }
  for (const match of text.matchAll(SAMPLES)) {
    for (const name of samplePaths(match[0]).filter((name) => /\.tsx?$/.test(name))) {
      const sample = path.resolve(file, '..', name);
      add(path.basename(name), match, `export * from ${JSON.stringify(sample)};`, sample);
    }
  }
  return modules;
}

const disk = ts.createCompilerHost(options);
const libraries = new Map();

/** @param {Map<string, { code: string }>} modules */
export function compile(modules) {
  const names = [...modules.keys()];
  return ts.createProgram(names, options, {
    ...disk,
    getCurrentDirectory: () => root,
    fileExists: (name) => modules.has(name) || disk.fileExists(name),
    directoryExists: (folder) =>
      names.some((name) => name.startsWith(folder)) || disk.directoryExists(folder),
    getSourceFile(name, version) {
      if (modules.has(name)) return ts.createSourceFile(name, modules.get(name).code, version);
      if (!libraries.has(name)) libraries.set(name, disk.getSourceFile(name, version));
      return libraries.get(name);
    },
  });
}
