import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { command } from '../../test-support/programs/command.mjs';
import { root } from '../../test-support/programs/workspace.mjs';

const block = (...lines: string[]) => ['```ts', ...lines, '```', ''].join('\n');

test('the snippet checker reports each mistake at its line, and nothing else', async () => {
  const pages = {
    'valid.md': [
      "<!-- declare\ndeclare const node: import('@doyen/core').DoyenNode;\n-->\n",
      block('// id.ts', 'export const id = node.id;'),
      block("import { id } from './id.ts';", 'id.toUpperCase();'),
    ].join(''),
    'leak.md': block('node.id;'),
    'strict.md': block('// a.ts', '(value) => value;') + block('// a.ts'),
    'import.md': block("import { elect } from '@doyen/core';"),
    'declare.md': '<!-- declare\ndeclare const a: Missing;\n-->',
    'copy.md': '```ts [copy.ts]\nunchecked;\n```',
  };
  const cwd = mkdtempSync(path.join(tmpdir(), 'doyen-snippets-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  for (const [name, text] of Object.entries(pages)) writeFileSync(path.join(cwd, name), text);
  const args = [path.join(root, 'scripts/check-snippets.mjs'), ...Object.keys(pages)];
  const run = await command(process.execPath, args, { cwd, quiet: true, limitMs: 120_000 });
  expect(run.output.match(/^\w+\.md:\d+/gm), run.output).toEqual([
    'leak.md:2',
    'strict.md:3',
    'import.md:2',
    'declare.md:2',
  ]);
  expect(run.code).toBe(1);
}, 120_000);
