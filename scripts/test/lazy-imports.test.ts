import ts from 'typescript-6';
import { expect, test } from 'vitest';
import { files, isProduct, parse, visit } from '../../test-support/source.ts';

/** A download can fail, so each of these must be awaited by a call that then rejects. */
const AWAITED_BY_A_CALLER = [
  // `join()`
  'packages/core/src/engines/tabs/join.ts',
  // The Worker's own startup. The module is built into the runtime.
  'packages/room/src/cloudflare/room-object.ts',
  // The `doyen-signaling` command, before it starts serving.
  'packages/signaling/src/cluster/redis-connection.ts',
];

test('W6: no transport or running node loads code on demand', () => {
  const importers = new Set<string>();
  for (const file of files.filter((file) => /^packages\/\w+\/src\//.test(file) && isProduct(file)))
    visit(parse(file), (node) => {
      if (ts.isCallExpression(node) && node.expression.kind === ts.SyntaxKind.ImportKeyword)
        importers.add(file);
    });
  expect([...importers]).toEqual(AWAITED_BY_A_CALLER);
});
