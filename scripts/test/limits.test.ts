import ts from 'typescript-6';
import { expect, test } from 'vitest';
import { files, isProduct, parse, read, visit } from '../../test-support/source.ts';

// docs/reference/LIMITS.md names constants and options, which must not outlive the code.

const sources = files.filter((file) => /^packages\/[^/]+\/src\//.test(file) && isProduct(file));
const document = read('docs/reference/LIMITS.md');

const names = new Set<string>();
for (const file of sources) {
  visit(parse(file), (node) => {
    if (!ts.isVariableDeclaration(node) && !ts.isPropertySignature(node)) return;
    names.add(node.name.getText());
  });
}

test('every documented limit exists in the code', () => {
  const documented = [
    ...document.matchAll(
      /`([A-Z0-9]+(?:_[A-Z]+)+|[a-z]+[A-Za-z]+(?:Max|Ms|PerSec|PerMin|Burst))`/g,
    ),
  ];
  expect(documented.length).toBeGreaterThan(0);
  expect(documented.map(([, name = '']) => name).filter((name) => !names.has(name))).toEqual([]);
});
