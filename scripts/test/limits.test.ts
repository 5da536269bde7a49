import ts from 'typescript-6';
import { expect, test } from 'vitest';
import { files, isProduct, parse, read, visit } from './source.ts';

// docs/reference/LIMITS.md must list every limit by its constant or option name.

const sources = files.filter((file) => /^packages\/[^/]+\/src\//.test(file) && isProduct(file));
const document = read('docs/reference/LIMITS.md');

/** Constants and options that are named like limits. */
const bounds = new Set<string>();
const names = new Set<string>();
for (const file of sources) {
  visit(parse(file), (node) => {
    if (!ts.isVariableDeclaration(node) && !ts.isPropertySignature(node)) return;
    const name = node.name.getText();
    names.add(name);
    if (/^([A-Z0-9_]*_)?MAX(_[A-Z]+)*$/.test(name)) bounds.add(name);
    if (file.endsWith('/limits.ts') && ts.isPropertySignature(node)) bounds.add(name);
  });
}

test('every limit in the code is documented', () => {
  expect(bounds.size).toBeGreaterThan(0);
  expect([...bounds].filter((name) => !document.includes(`\`${name}\``))).toEqual([]);
});

test('every documented limit exists in the code', () => {
  const documented = [
    ...document.matchAll(
      /`([A-Z0-9_]*MAX(?:_[A-Z]+)*|[a-z]+[A-Za-z]+(?:Max|Ms|PerSec|PerMin|Burst))`/g,
    ),
  ];
  expect(documented.length).toBeGreaterThan(0);
  expect(documented.map(([, name = '']) => name).filter((name) => !names.has(name))).toEqual([]);
});
