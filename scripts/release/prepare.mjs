// @ts-check
// npm runs this in its temporary clone when it installs the repository from a git URL. It builds
// the packages into dist/, where the root's `file:` dependencies point. npm then links them into
// the application's node_modules/@doyen. See docs/internals/RELEASING.md.
import { cpSync, existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { nodeProblem, root, tool } from '../../test-support/programs/workspace.mjs';
import { readManifest } from './manifest.mjs';
import { folders, runNode } from './packages.mjs';

// When npm replaces a package, it crashes on links into that package whose paths have not changed.
// The version in the path therefore makes upgrades and rollbacks work.
const destination = path.join(root, 'dist', readManifest(root).version);

// A contributor's pnpm runs this script too, and npm runs it twice for one installation.
if (!existsSync(path.join(root, 'node_modules/.pnpm')) && !existsSync(destination)) {
  const problem = nodeProblem();
  if (problem) throw new Error(problem);

  await build();
  for (const folder of folders) copy(folder, path.join(destination, path.basename(folder)));
}

async function build() {
  // Without pnpm, nothing else lets the packages import each other.
  const links = path.join(root, 'packages/node_modules/@doyen');
  mkdirSync(links, { recursive: true });
  for (const folder of folders) {
    symlinkSync(folder, path.join(links, path.basename(folder)), 'junction');
  }

  await runNode('scripts/bundle-simple-peer.mjs');
  // npm ignores pnpm's lockfile, so a dependency's newer types could fail a commit that passed CI.
  await runNode(tool('typescript', 'tsc'), '-b', '--noCheck', ...folders, 'tsconfig.types.json');
  await runNode('scripts/release/single-file.mjs');
}

/**
 * Copies a built package. The root's `files` selects what is installed from the copy.
 *
 * @param {string} from
 * @param {string} to
 */
function copy(from, to) {
  cpSync(path.join(root, 'LICENSE'), path.join(to, 'LICENSE'));
  for (const entry of ['bin', 'dist', 'src', 'simple-peer', 'LICENSE', 'README.md']) {
    const source = path.join(from, entry);
    if (existsSync(source)) cpSync(source, path.join(to, entry), { recursive: true });
  }

  // npm resolves dependencies before it builds, so the root declares them. It would reject the
  // `workspace:` ranges here during the application's next installation.
  const fields = Object.entries(readManifest(from));
  const kept = fields.filter(([key]) => !/dependencies|scripts/i.test(key));
  writeFileSync(path.join(to, 'package.json'), JSON.stringify(Object.fromEntries(kept), null, 2));
}
