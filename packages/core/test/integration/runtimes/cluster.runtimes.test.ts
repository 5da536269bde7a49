import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { afterAll, expect, it } from 'vitest';
import { startWorkerd } from '../../../../../test-support/programs/workerd.mjs';
import { root } from '../../../../../test-support/programs/workspace.mjs';
import type { Result } from './results.ts';

// Stay inside the repository, because Bun resolves packages relative to the script.
const folder = mkdtempSync(path.join(root, 'node_modules/.doyen-runtimes-'));

afterAll(() => rmSync(folder, { recursive: true }));

/** Bundles a runtime's script, leaving its built-in modules external. */
async function bundle(runtime: string): Promise<string> {
  const outfile = path.join(folder, `${runtime}.mjs`);
  await build({
    entryPoints: [path.join(import.meta.dirname, `${runtime}.ts`)],
    outfile,
    bundle: true,
    format: 'esm',
    platform: 'neutral',
    conditions: ['doyen-source'],
    external: ['ws', 'node:*'],
  });
  return outfile;
}

const tool = (name: string) => path.join(root, 'test-support/node_modules/.bin', name);

async function runScript(name: string, args: readonly string[]): Promise<Result[]> {
  const script = await bundle(name);
  const { stdout } = await promisify(execFile)(tool(name), [...args, script], { timeout: 50_000 });
  return JSON.parse(stdout);
}

/** Runs a contract suite in a Durable Object over HTTP, since workerd only serves requests. */
async function runWorker(part: string): Promise<Result[]> {
  const workerd = await startWorkerd({
    folder,
    source: { entryPoints: [path.join(import.meta.dirname, 'workerd.ts')] },
    objects: { TESTER: 'Tester' },
  });
  try {
    return (await (await fetch(`http://127.0.0.1:${workerd.port}/${part}`)).json()) as Result[];
  } finally {
    await workerd.kill();
  }
}

it.each([
  [
    'W8: WebSocket links hold the transport contract in Deno',
    () => runScript('deno', ['run', '--allow-net']),
  ],
  ['W8: WebSocket links hold the transport contract in Bun', () => runScript('bun', ['run'])],
  ['W8: WebSocket links hold the transport contract in a Durable Object', () => runWorker('links')],
  ['Q1: durableObjectStore() holds the store contract', () => runWorker('store')],
  ['R2: durableObjectStore() holds the journal contract', () => runWorker('journal')],
])('%s', async (_, run) => {
  const results = await run();
  expect(results.length).toBeGreaterThan(10);
  expect(results.filter(({ error }) => error !== null)).toEqual([]);
});
