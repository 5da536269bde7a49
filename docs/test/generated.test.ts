// Compares the generated Markdown with its sources. `npm run docs:update` rewrites it instead.
import path from 'node:path';
import ts from 'typescript';
import { expect, test } from 'vitest';
import { root } from '../../scripts/workspace.mjs';
import { ENTRY_POINTS } from '../tools/entry-points.mjs';
import { errorIndex } from '../tools/error-index.mjs';

const STALE = 'Out of date. Edit the source, not the copy, and run `npm run docs:update`';

test('the error index matches the doc comments', async () => {
  const files = ENTRY_POINTS.map(({ file }) => file);
  const program = ts.createProgram(files, {
    module: ts.ModuleKind.NodeNext,
    customConditions: ['doyen-source'],
  });
  const page = path.join(root, 'docs/reference/errors.md');
  await expect(errorIndex(program, files), STALE).toMatchFileSnapshot(page);
});
