// A sample that names a user works when it is pasted, and then treats everyone as that user.
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { transformSync } from 'esbuild';
import { expect, test, vi } from 'vitest';
import { markdownFiles } from '../../scripts/snippets.mjs';
import { readSnippet } from '../../test-support/snippet.mjs';

test.each([
  ['README.md', "shared('chat'"],
  ['docs/index.md', "shared('chat'"],
  ['docs/guide/websocket.md', "shared('chat'"],
  ['docs/guide/websocket.md', "shared('rooms'"],
  ['docs/guide/shared-worker.md', '// main.ts'],
])("in %s, the block with %s opens nothing without the user's id", (file, marker) => {
  const source = readSnippet(file, marker).replace(/^import .*|^export /gm, '');
  const { code } = transformSync(source, { loader: 'ts' });
  const open = vi.fn();
  const run = new Function('shared', 'chat', `{ ${code} }`);

  expect(() => run(() => open, open)).toThrow('userId is not defined');
  expect(open).not.toHaveBeenCalled();
});

/** These pages print tests, or rows of a table that the sample itself creates. */
const WITH_OWN_PEOPLE = ['testing.md', 'database.md'];

test('no sample has a name in place of its user', () => {
  const pages = markdownFiles().filter((file) => !WITH_OWN_PEOPLE.includes(path.basename(file)));
  const found = pages.flatMap((file) => {
    const blocks = readFileSync(file, 'utf8').match(/^```[jt]sx?\b.*?^```/gms) ?? [];
    const names = blocks.join().match(/'(ada|alice|ann|bob|eve)'|\buser: null/gi) ?? [];
    return names.map((name) => `${file}: ${name}`);
  });
  expect(found).toEqual([]);
});
