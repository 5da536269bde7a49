import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { tool } from '../../test-support/programs/workspace.mjs';

const root = path.resolve(path.dirname(fileURLToPath(import.meta.url)), '../..');

/** Builds the demo the same way as `npm start`. */
export default function build(): void {
  const run = (script: string, ...args: string[]) =>
    execFileSync(process.execPath, [script, ...args], { cwd: root, stdio: 'inherit' });
  const packages = ['room', 'yjs', 'react'].map((name) => `packages/${name}`);
  run(tool('typescript', 'tsc'), '-b', ...packages);
  run(tool('vite', 'vite'), 'build', 'demo', '--logLevel', 'warn');
}
