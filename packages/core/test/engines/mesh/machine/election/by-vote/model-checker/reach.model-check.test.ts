import path from 'node:path';
import ts from 'typescript-6';
import { expect, it } from 'vitest';
import {
  files,
  parse,
  place,
  read,
  root,
  visit,
} from '../../../../../../../../../test-support/source.ts';

// Only tests may disable a safety rule. Neither production code nor applications can override one.

const VOTER_STATE = 'packages/core/src/engines/mesh/machine/election/by-vote/voter-state.ts';

it('Q8: no production file overrides the safety rules', () => {
  const takers = takersOf(VOTER_STATE);
  expect([...takers.keys()]).toContain('receiveRequestVote');
  const shipped = files.filter((file) => /^packages\/[^/]+\/src\/.*\.ts$/.test(file));
  const importers = shipped.filter(
    (file) => file !== VOTER_STATE && importsOf(file).includes(VOTER_STATE),
  );
  expect(importers).not.toEqual([]);
  const found: string[] = [];
  for (const file of importers) {
    visit(parse(file), (node) => {
      if (!ts.isIdentifier(node)) return;
      const at = takers.get(node.text);
      const isHanding = at !== undefined && isUsed(node) && !isCalledWithAtMost(node, at);
      if (isHanding || /^(SAFETY_RULES|SafetyRules)$/.test(node.text)) found.push(place(node));
    });
  }
  expect(found).toEqual([]);
});

it('Q8: no entry point exports the voter state machine', async () => {
  const { exports } = JSON.parse(read('packages/core/package.json'));
  const sources = Object.values<{ 'doyen-source'?: string }>(exports).flatMap((entry) => {
    return entry['doyen-source'] ?? [];
  });
  expect(sources).toContain('./src/index.ts');
  const hidden = new Set(['SAFETY_RULES', ...takersOf(VOTER_STATE).keys()]);
  for (const source of sources) {
    const file = path.join(root, 'packages/core', source);
    const names = Object.keys(await import(/* @vite-ignore */ file));
    expect(names).not.toEqual([]);
    expect(names.filter((name) => hidden.has(name))).toEqual([]);
  }
});

/** Maps each exported function with a `rules` parameter to that parameter's index. */
function takersOf(file: string): ReadonlyMap<string, number> {
  const takers = new Map<string, number>();
  visit(parse(file), (node) => {
    if (!ts.isFunctionDeclaration(node) || !node.name) return;
    const at = node.parameters.findIndex(({ name }) => name.getText() === 'rules');
    const isExported = node.modifiers?.some(({ kind }) => kind === ts.SyntaxKind.ExportKeyword);
    if (isExported && at >= 0) takers.set(node.name.text, at);
  });
  return takers;
}

function importsOf(file: string): string[] {
  const imports: string[] = [];
  visit(parse(file), (node) => {
    if (!ts.isImportDeclaration(node) && !ts.isExportDeclaration(node)) return;
    const from = node.moduleSpecifier;
    if (from && ts.isStringLiteral(from))
      imports.push(path.posix.join(path.dirname(file), from.text));
  });
  return imports;
}

/** Excludes plain imports and unrelated members with the same name. */
function isUsed(node: ts.Identifier): boolean {
  const { parent } = node;
  if (ts.isImportSpecifier(parent)) return parent.propertyName !== undefined;
  const isNamed = 'name' in parent && parent.name === node;
  return !isNamed || ts.isShorthandPropertyAssignment(parent);
}

function isCalledWithAtMost(node: ts.Identifier, count: number): boolean {
  const { parent } = node;
  if (!ts.isCallExpression(parent) || parent.expression !== node) return false;
  return parent.arguments.length <= count && !parent.arguments.some(ts.isSpreadElement);
}
