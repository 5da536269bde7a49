import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { command } from '../../test-support/programs/command.mjs';
import { root } from '../../test-support/programs/workspace.mjs';

export const PACKAGES = ['core', 'signaling', 'webrtc', 'room', 'yjs', 'react'];
export const LIMIT_MS = 100_000;

/** Creates a blank project, and returns its folder. */
export function createProject(folder: string): string {
  mkdirSync(folder);
  const manifest = { name: 'blank', private: true, type: 'module' };
  writeFileSync(path.join(folder, 'package.json'), JSON.stringify(manifest));
  return folder;
}

export function entryPoints(packages = PACKAGES): string[] {
  return packages.flatMap((name) => {
    const file = path.join(root, 'packages', name, 'package.json');
    const { name: scoped, exports } = JSON.parse(readFileSync(file, 'utf8'));
    const entries = Object.keys(exports).filter((entry) => !entry.endsWith('.json'));
    return entries.map((entry) => path.posix.join(scoped, entry));
  });
}

export function run(script: string, args: string[], cwd: string) {
  return command(process.execPath, [script, ...args], quiet(cwd));
}

export function quiet(cwd: string) {
  return { cwd, limitMs: LIMIT_MS, quiet: true, env: { NO_COLOR: '1' } };
}

export async function succeed(ending: ReturnType<typeof command>): Promise<string> {
  const { code, output } = await ending;
  if (code !== 0) throw new Error(`exit code ${code}\n${output}`);
  return output;
}
