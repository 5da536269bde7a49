import { execFileSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import path from 'node:path';
import { root } from '../../test-support/programs/workspace.mjs';

/** Copies files or folders of the working tree into a new git repository, and commits them. */
export function createRepository(folder: string, paths: readonly string[]): void {
  for (const file of paths) {
    cpSync(path.join(root, file), path.join(folder, file), { recursive: true });
  }
  git(folder, 'init', '--initial-branch=main');
  commit(folder);
}

/** Commits every change, and returns the commit's hash. */
export function commit(folder: string): string {
  git(folder, 'add', '--all');
  git(folder, 'commit', '--message=Change');
  return git(folder, 'rev-parse', 'HEAD');
}

export function git(cwd: string, ...args: string[]): string {
  const settings = ['user.name=Test', 'user.email=test@example.com', 'commit.gpgSign=false'];
  // A background collection would still be writing when the test deletes the repository.
  const options = [...settings, 'gc.auto=0'].flatMap((setting) => ['-c', setting]);
  return execFileSync('git', [...options, ...args], {
    cwd,
    encoding: 'utf8',
    stdio: 'pipe',
  }).trim();
}
