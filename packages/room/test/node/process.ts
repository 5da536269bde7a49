import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { type BuildOptions, build } from 'esbuild';
import { afterAll } from 'vitest';
import type { ServerProcess } from '../server/site.ts';

/**
 * Bundles program.js for the enclosing file, and returns a function that starts it in a process of
 * its own.
 */
export async function prepareProgram(plugins: BuildOptions['plugins'] = []) {
  const folder = mkdtempSync(path.join(tmpdir(), 'doyen-program-'));
  afterAll(() => rmSync(folder, { recursive: true }));
  const outfile = path.join(folder, 'program.mjs');
  const entryPoints = [path.join(import.meta.dirname, 'program.js')];
  await build({ ...FOR_NODE, entryPoints, outfile, plugins });
  return (port: number, vars: Record<string, string>) => startProgram(outfile, port, vars);
}

/** The esbuild options for a self-contained bundle, which Node can run from any folder. */
export const FOR_NODE = {
  bundle: true,
  format: 'esm',
  platform: 'node',
  conditions: ['doyen-source'],
  banner: {
    js: "const require = process.getBuiltinModule('module').createRequire(import.meta.url);",
  },
} satisfies BuildOptions;

async function startProgram(file: string, port: number, vars: Record<string, string>) {
  const child = fork(file, { env: { ...vars, PORT: `${port}` }, execArgv: [] });
  const exited = once(child, 'exit');
  const replies = new Map<number, (result: unknown) => void>();
  const replyTo = (id: number) =>
    Promise.race([
      new Promise((resolve) => replies.set(id, resolve)),
      exited.then(() => Promise.reject(new Error('The server has exited'))),
    ]);
  child.on('message', ([id, result]: [number, unknown]) => replies.get(id)?.(result));
  const end = (signal: NodeJS.Signals) => Promise.all([child.kill(signal), exited]);
  const server: ServerProcess = {
    port: Number(await replyTo(0)),
    kill: () => end('SIGKILL'),
    stop: () => end('SIGTERM'),
    ask(...request) {
      const id = replies.size;
      child.send([id, ...request]);
      return replyTo(id);
    },
  };
  return { ...server, freeze: () => child.kill('SIGSTOP'), resume: () => child.kill('SIGCONT') };
}
