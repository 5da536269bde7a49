// `npm run pack` builds the packages and writes their tarballs to release/.
import { rmSync } from 'node:fs';
import path from 'node:path';
import { pnpm, root } from '../../test-support/programs/workspace.mjs';
import { instructionsFor } from './instructions.mjs';
import { rebuild, succeed } from './packages.mjs';

const destination = path.join(root, 'release');

await rebuild();
rmSync(destination, { recursive: true, force: true });
const args = ['--recursive', '--filter', './packages/*', 'pack', '--pack-destination', 'release'];
await succeed('pnpm pack', pnpm(args, { quiet: true }));

console.log(instructionsFor(destination));
