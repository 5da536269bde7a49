// Compares the generated Markdown with its sources. `npm run docs:update` rewrites it instead.
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { transform } from 'automd';
import ts from 'typescript';
import { expect, test } from 'vitest';
import { root } from '../../test-support/programs/workspace.mjs';
import { generators } from '../tools/embed.mjs';
import { ENTRY_POINTS } from '../tools/entry-points.mjs';
import { errorIndex } from '../tools/error-index.mjs';

const GUIDES = path.join(root, 'docs/guide');
const STALE = 'Out of date. Edit the source, not the copy, and run `npm run docs:update`';

test.each(readdirSync(GUIDES))('the copies in %s match their sources', async (name) => {
  const page = path.join(GUIDES, name);
  const markdown = readFileSync(page, 'utf8');
  const { contents, updates } = await transform(markdown, { generators }, pathToFileURL(page).href);
  expect(updates.flatMap(({ result }) => result.issues ?? [])).toEqual([]);
  // A block without its closing comment is ignored.
  expect(updates).toHaveLength(markdown.split('<!-- automd:').length - 1);
  await expect(contents, STALE).toMatchFileSnapshot(page);
});

test('the error index matches the doc comments', async () => {
  const serverCodes = path.join(root, 'packages/room/src/server/types.ts');
  const files = [...ENTRY_POINTS.map(({ file }) => file), serverCodes];
  const program = ts.createProgram(files, {
    module: ts.ModuleKind.NodeNext,
    customConditions: ['doyen-source'],
  });
  const page = path.join(root, 'docs/reference/errors.md');
  const troubleshooting = readFileSync(path.join(GUIDES, 'troubleshooting.md'), 'utf8');
  await expect(errorIndex(program, files, troubleshooting), STALE).toMatchFileSnapshot(page);
  expect(() => errorIndex(program, files, '### Stuck\n\nCodes: `misspelled`')).toThrow(
    'misspelled',
  );
});
