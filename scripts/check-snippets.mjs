// `node scripts/check-snippets.mjs [FILE...]` compiles the TypeScript blocks of Markdown files
// with --strict against the published declarations. By default it checks the site and the READMEs.
//
// - Each block is a module. If its first line is `// name.ts`, other blocks on the page can import
//   it as './name.ts'. The same goes for the page's embedded samples.
// - A JavaScript block whose first line is `// name.js` can be imported too, but is not checked.
// - Embedded copies, whose fences have a `[title]`, are skipped: their sources are already checked.
// - An HTML comment that starts with `declare` holds global declarations for its page.
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import ts from 'typescript-6';
import { SAMPLES, samplePaths } from '../docs/tools/embed.mjs';
import { root, tool } from '../test-support/programs/workspace.mjs';

/** Snippets exist only in memory, at a path from which the site's dependencies resolve. */
const FOLDER = path.join(root, 'docs').replaceAll('\\', '/');
const BLOCK = /^[ \t]*(`{3,})(tsx?|typescript)\b(?! \[).*\n([\s\S]*?)^[ \t]*\1/gm;
const NAMED_SCRIPT = /^```js\n(\/\/ (\w+\.js)\n[\s\S]*?)^```/gm;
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

function defaultFiles() {
  const inside = (folder) => readdirSync(path.join(root, folder)).map((n) => `${folder}/${n}`);
  const packages = ['.', 'bench', 'demo', 'examples', ...inside('packages'), ...inside('examples')];
  return ['docs', 'docs/guide', 'docs/reference']
    .flatMap(inside)
    .concat(packages.map((folder) => `${folder}/README.md`))
    .map((file) => path.join(root, file))
    .filter((file) => file.endsWith('.md') && existsSync(file));
}

/** Returns a page's modules by path, each with the line that precedes it in the page. */
function extract(file) {
  const text = readFileSync(file, 'utf8').replaceAll('\r\n', '\n');
  const lineOf = (match) => text.slice(0, match.index).split('\n').length;
  const modules = new Map();
  const add = (name, match, code) => {
    const line = lineOf(match);
    // If a name repeats, imports resolve to its first block. The others are still checked.
    const unique = modules.has(`${FOLDER}/${name}`) ? name.replace(/\.\w+$/, `-${line}$&`) : name;
    modules.set(`${FOLDER}/${unique}`, { line, code });
  };
  for (const match of text.matchAll(DECLARATIONS)) add(`${lineOf(match)}.d.ts`, match, match[1]);
  for (const match of text.matchAll(BLOCK)) {
    const [, , language, code] = match;
    const name = /^\s*\/\/ (\w[\w./-]*\.tsx?)\b/.exec(code)?.[1];
    add(name ?? `snippet.${language === 'tsx' ? 'tsx' : 'ts'}`, match, code);
  }
  for (const match of text.matchAll(NAMED_SCRIPT)) add(match[2], match, match[1]);
  for (const match of text.matchAll(SAMPLES)) {
    for (const name of samplePaths(match[0]).filter((name) => /\.tsx?$/.test(name))) {
      const source = JSON.stringify(path.resolve(file, '..', name));
      add(path.basename(name), match, `export * from ${source};`);
    }
  }
  return modules;
}

const disk = ts.createCompilerHost(options);
const libraries = new Map();

function compile(modules) {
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

function check(file) {
  const problems = [];
  const report = (line, text) => problems.push(`${path.relative('.', file)}:${line}: ${text}`);
  const modules = extract(file);
  if (modules.size === 0) return problems;
  const program = compile(modules);
  for (const [name, { line }] of modules) {
    const source = program.getSourceFile(name);
    for (const { start = 0, messageText } of [
      ...program.getSyntacticDiagnostics(source),
      ...program.getSemanticDiagnostics(source),
    ]) {
      const offset = source.getLineAndCharacterOfPosition(start).line + 1;
      report(line + offset, ts.flattenDiagnosticMessageText(messageText, '\n'));
    }
  }
  return problems;
}

execFileSync(process.execPath, [tool('typescript', 'tsc'), '-b', 'tsconfig.types.json'], {
  cwd: root,
  stdio: 'inherit',
});
const files = process.argv.length > 2 ? process.argv.slice(2) : defaultFiles();
const problems = files.flatMap(check);
for (const problem of problems) console.error(problem);
console.log(`Files checked: ${files.length}. Problems: ${problems.length}.`);
process.exitCode = problems.length === 0 ? 0 : 1;
