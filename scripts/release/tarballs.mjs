// @ts-check
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { pnpm } from '../../test-support/programs/workspace.mjs';
import { folders, succeed } from './packages.mjs';

/** Where an application keeps the tarballs. */
export const VENDOR_FOLDER = 'vendor/doyen';

const names = folders.map((folder) => path.basename(folder));
const TARBALL = new RegExp(`^doyen-(${names.join('|')})-\\d.*\\.tgz$`);

/**
 * Packs the built packages in place of any earlier release, and leaves other files alone.
 *
 * @param {string} folder
 * @param {string[]} flags Additional arguments for `pnpm pack`.
 * @returns {Promise<string[]>} The names of the tarballs.
 */
export async function writeTarballs(folder, ...flags) {
  const list = () => readdirSync(folder).filter((file) => TARBALL.test(file));
  mkdirSync(folder, { recursive: true });
  for (const file of list()) rmSync(path.join(folder, file));

  // On Windows, pnpm's arguments go through a shell, which would split a path at its spaces.
  const destination = process.platform === 'win32' ? `"${folder}"` : folder;
  const args = [
    '--recursive',
    '--filter',
    './packages/*',
    'pack',
    '--pack-destination',
    destination,
  ];
  await succeed('pnpm pack', pnpm([...args, ...flags], { quiet: true }));

  // GitHub's .gitignore for Node has `*.tgz`, which would leave the tarballs out of a commit.
  const ignore = path.join(folder, '.gitignore');
  if (!existsSync(ignore)) writeFileSync(ignore, '!*.tgz\n');
  return list();
}
