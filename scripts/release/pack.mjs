// `npm run pack` builds the packages and writes their tarballs to release/.
import { readdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import { pnpm, root } from '../../test-support/programs/workspace.mjs';
import { packagesOf, rebuild, succeed } from './packages.mjs';

const destination = path.join(root, 'release');

await rebuild();
rmSync(destination, { recursive: true, force: true });
const args = ['--recursive', '--filter', './packages/*', 'pack', '--pack-destination', 'release'];
await succeed('pnpm pack', pnpm(args, { quiet: true }));

const files = readdirSync(destination);
const uses = {
  'a job or a socket among tabs': packagesOf('core'),
  'devices, or a room': packagesOf('room'),
  // The editor's guide also joins over WebRTC, with a link from `secretFromUrl()`.
  Yjs: [...packagesOf('yjs'), ...packagesOf('room')],
  'everything, including React': files.map(nameOf),
};
console.log('\nIn your project, run one of these commands.');
for (const [use, names] of Object.entries(uses)) {
  const tarballs = files.filter((file) => names.includes(nameOf(file)));
  console.log(`\nFor ${use}:\n\n  ${installCommand(tarballs)}`);
}

function nameOf(tarball) {
  return tarball.split('-')[1];
}

function installCommand(tarballs) {
  return `npm install ${tarballs.map((file) => `"${path.join(destination, file)}"`).join(' ')}`;
}
