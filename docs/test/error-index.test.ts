import ts from 'typescript';
import { expect, test } from 'vitest';
import { errorIndex } from '../tools/error-index.mjs';

function index(source: string): string {
  const options = { noLib: true, types: [] };
  const host = ts.createCompilerHost(options);
  host.readFile = (file) => (file === '/codes.ts' ? source : undefined);
  return errorIndex(ts.createProgram(['/codes.ts'], options, host), ['/codes.ts']);
}

test('lists every meaning of a code under one heading', () => {
  const page = index(`
    /**
     * - \`full\`: the queue is
     *   full. Send less.
     */
    export type QueueCode = 'full' | Disk;
    type Disk =
      /** The disk is full. Delete files. */
      | 'full'
      /** The disk is gone. Mount it. */
      | 'absent';
  `);
  expect(page.match(/^## .*/gm)).toEqual(['## `absent`', '## `full`']);
  expect(page).toContain('The queue is full.\\\n**What to do:** Send less.\n');
  expect(page).toContain('The disk is full.\\\n**What to do:** Delete files.\n');
});

test('fails if a code has no entry or no remedy', () => {
  const source = "export type NewCode = /** It broke. */ | 'vague' | 'bare';";
  expect(() => index(source)).toThrow('NewCode "vague", NewCode "bare"');
});
