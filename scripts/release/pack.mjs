// `npm run pack` builds the packages and writes their tarballs to release/.
import { readdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import { pnpm, root } from '../workspace.mjs';
import { LIMIT_MS, rebuild, succeed } from './packages.mjs';

const destination = path.join(root, 'release');

await rebuild();
rmSync(destination, { recursive: true, force: true });
const args = ['--recursive', '--filter', './packages/*', 'pack', '--pack-destination', 'release'];
await succeed('pnpm pack', pnpm(args, { limitMs: LIMIT_MS, quiet: true }));

const files = readdirSync(destination);
const core = files.filter((file) => file.startsWith('doyen-core-'));
console.log(`\nIn your project, install @doyen/core:\n\n  ${installCommand(core)}`);
console.log(`\nOr install every package:\n\n  ${installCommand(files)}\n`);

function installCommand(tarballs) {
  return `npm install ${tarballs.map((file) => `"${path.join(destination, file)}"`).join(' ')}`;
}
