import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
// TypeScript 7 cannot parse a file outside a project.
import ts from 'typescript-6';

export const root = path.resolve(path.dirname(fileURLToPath(import.meta.url)), '..');

const GENERATED = new Set([
  'node_modules',
  'dist',
  'coverage',
  'test-results',
  'playwright-report',
]);

const GENERATED_PATHS = ['packages/webrtc/simple-peer/index.js', 'docs/reference/api'];

/**
 * All source files, relative to the root. Avoids `git ls-files` so that it works in a downloaded
 * archive.
 */
export const files: readonly string[] = readdirSync(root, { withFileTypes: true })
  .flatMap((entry) => walk('', entry))
  .sort();

function walk(folder: string, entry: { name: string; isDirectory(): boolean }): string[] {
  const file = path.posix.join(folder, entry.name);
  if (GENERATED.has(entry.name) || entry.name.startsWith('.')) return [];
  if (GENERATED_PATHS.includes(file)) return [];
  if (!entry.isDirectory()) return [file];
  const inside = readdirSync(path.join(root, file), { withFileTypes: true });
  return inside.flatMap((inner) => walk(file, inner));
}

export function read(file: string): string {
  return readFileSync(path.join(root, file), 'utf8');
}

export function isCode(file: string): boolean {
  return /\.(ts|mjs|js)$/.test(file) && !file.endsWith('.d.ts');
}

function isTest(file: string): boolean {
  return /\.(test|spec)\.ts$/.test(file);
}

/** Whether the file is non-test code. */
export function isProduct(file: string): boolean {
  return isCode(file) && !isTest(file) && !/(^|\/)(test|e2e)\//.test(file);
}

const parsed = new Map<string, ts.SourceFile>();

export function parse(file: string): ts.SourceFile {
  const source =
    parsed.get(file) ?? ts.createSourceFile(file, read(file), ts.ScriptTarget.Latest, true);
  parsed.set(file, source);
  return source;
}

/** Visits every node of a file, parents first. */
export function visit(node: ts.Node, visitor: (node: ts.Node) => void): void {
  visitor(node);
  node.forEachChild((child) => visit(child, visitor));
}

/** Formats a node's location as `file:line`. */
export function place(node: ts.Node): string {
  const source = node.getSourceFile();
  const { line } = source.getLineAndCharacterOfPosition(node.getStart());
  return `${source.fileName}:${line + 1}`;
}
