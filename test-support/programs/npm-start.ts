import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { build } from 'esbuild';
import { type TestContext, vi } from 'vitest';
import { superviseGroup } from './command.mjs';
import { root } from './workspace.mjs';

interface Program {
  readonly contents: string;
  /** Where its imports start. */
  readonly resolveDir: string;
  readonly env?: Record<string, string>;
}

/**
 * Runs a program with `npm start`, in a process group of its own, as a terminal does. Bash replaces
 * itself with the program, which therefore gets the group's signals, and then again from npm.
 */
export async function npmStart({ env, ...stdin }: Program, { onTestFinished }: TestContext) {
  const cwd = mkdtempSync(path.join(tmpdir(), 'doyen-npm-start-'));
  const manifest = { scripts: { start: 'node main.mjs' } };
  writeFileSync(path.join(cwd, 'package.json'), JSON.stringify(manifest));
  symlinkSync(path.join(root, 'node_modules'), path.join(cwd, 'node_modules'));
  await build({
    stdin: { ...stdin, loader: 'ts' },
    outfile: path.join(cwd, 'main.mjs'),
    ...{ bundle: true, format: 'esm', platform: 'node', conditions: ['doyen-source'] },
    ignoreAnnotations: true, // or an import of a command would be dropped
    external: ['ws', 'node-datachannel'],
    // Bundled CommonJS packages require Node's modules.
    banner: {
      js: "const require = process.getBuiltinModule('module').createRequire(import.meta.url);",
    },
  });

  const npm = spawn('npm', ['start', '--silent', '--script-shell=bash', '--no-update-notifier'], {
    cwd,
    env: { ...process.env, ...env },
    detached: true,
  });
  const kill = superviseGroup(npm);
  const closed = once(npm, 'close');
  onTestFinished(async () => {
    kill();
    await closed;
    rmSync(cwd, { recursive: true });
  });

  let output = '';
  for (const stream of [npm.stdout, npm.stderr]) stream.on('data', (text) => (output += text));

  return {
    /** Resolves with npm's exit code and signal. */
    closed,
    stdin: npm.stdin,
    output: () => output,
    signalGroup: (signal: string) => process.kill(-Number(npm.pid), signal),
    waitForOutput: (pattern: RegExp) =>
      vi.waitFor(
        () => {
          const [match] = pattern.exec(output) ?? [];
          if (match === undefined) throw new Error(`${pattern} is not in: ${output}`);
          return match;
        },
        { timeout: 20_000 },
      ),
  };
}
