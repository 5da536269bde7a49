import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { command } from '../../test-support/programs/command.mjs';
import { root, tool } from '../../test-support/programs/workspace.mjs';
import { writeTarballs } from '../release/tarballs.mjs';

export const PACKAGES = ['core', 'signaling', 'webrtc', 'room', 'yjs', 'react'];
export const LIMIT_MS = 100_000;
export const NPM_11 = 'npm@11.21.3';
export const NPM_12 = 'npm@12.2.3';

/** Creates a blank project, and returns its folder. */
export function createProject(folder: string): string {
  mkdirSync(folder);
  const manifest = { name: 'blank', private: true, type: 'module' };
  writeFileSync(path.join(folder, 'package.json'), JSON.stringify(manifest));
  return folder;
}

/** Packs as `npm run pack` does, but keeps the existing build, which other suites may be using. */
export async function packInto(folder: string): Promise<string[]> {
  const projects = PACKAGES.map((name) => `packages/${name}`);
  await succeed(run(tool('typescript', 'tsc'), ['-b', ...projects, 'tsconfig.types.json'], root));
  await succeed(run('scripts/release/single-file.mjs', [], root));
  // Skip `prepack`, because the packages were just built.
  return writeTarballs(folder, '--config.ignore-scripts=true');
}

export function entryPoints(packages = PACKAGES): string[] {
  return packages.flatMap((name) => {
    const file = path.join(root, 'packages', name, 'package.json');
    const { name: scoped, exports } = JSON.parse(readFileSync(file, 'utf8'));
    const entries = Object.keys(exports).filter((entry) => !entry.endsWith('.json'));
    return entries.map((entry) => path.posix.join(scoped, entry));
  });
}

/** Returns the arguments of the first line in a Markdown file that starts with `start`. */
export function printedArguments(file: string, start: string): string[] {
  const lines = readFileSync(path.join(root, file), 'utf8').split('\n');
  const line = lines.find((each) => each.startsWith(start));
  if (!line) throw new Error(`No line in ${file} starts with ${start}`);
  return line.replace(/ +#.*/, '').split(' ').slice(1);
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
