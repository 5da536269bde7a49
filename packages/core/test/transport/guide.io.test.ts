import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { readSnippet } from '../../../../test-support/snippet.mjs';

const GUIDE = 'docs/guide/custom-transport.md';
const LIMIT_MS = 60_000;

describe.skipIf(process.platform === 'win32')(
  'the custom transport guide',
  { timeout: 2 * LIMIT_MS },
  () => {
    let folder: string;

    beforeEach(() => {
      folder = mkdtempSync(path.join(tmpdir(), 'doyen-guide-'));
    });

    afterEach(() => rmSync(folder, { recursive: true }));

    /**
     * Runs a program beside the guide's `ipc.ts`, and returns its output. It must exit by itself.
     */
    async function run(program: string): Promise<string> {
      writeFileSync(path.join(folder, 'ipc.ts'), readSnippet(GUIDE, '// ipc.ts'));
      writeFileSync(path.join(folder, 'main.ts'), program);
      const outfile = path.join(folder, 'main.mjs');
      await build({
        entryPoints: [path.join(folder, 'main.ts')],
        outfile,
        bundle: true,
        platform: 'node',
        format: 'esm',
        conditions: ['doyen-source'],
        nodePaths: [path.join(import.meta.dirname, '../../../../docs/node_modules')],
      });
      const args = ['--test-reporter=tap', outfile];
      return (await promisify(execFile)(process.execPath, args, { cwd: folder, timeout: LIMIT_MS }))
        .stdout;
    }

    it('has a transport that passes the contract', async () => {
      const report = await run(readSnippet(GUIDE, 'transportContract({'));
      expect(report).toMatch(/^# pass [1-9]\d\n# fail 0$/m);
    });

    it('has a transport that elects a leader and its successor', async () => {
      const output = await run(`
      import { join } from '@doyen/core';
      import { ipc } from './ipc.ts';

      const a = await join({ cluster: 'jobs', id: 'a', transport: ipc('a', []) });
      const b = await join({ cluster: 'jobs', id: 'b', transport: ipc('b', ['a']) });
      const ledBy = (id) => new Promise((resolve) => {
        const check = () => b.leadership.current?.id === id && resolve(id);
        b.leadership.addEventListener('change', check);
        check();
      });
      console.log(await ledBy('a'));
      await a.leave();
      console.log(await ledBy('b'));
      await b.leave();
    `);
      expect(output).toBe('a\nb\n');
    });
  },
);
