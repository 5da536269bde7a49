// `npm run pack` builds the packages and writes their tarballs to release/. With an application's
// folder as its argument, it writes them to vendor/doyen there.
import { existsSync } from 'node:fs';
import path from 'node:path';
import { root } from '../../test-support/programs/workspace.mjs';
import { instructionsFor } from './instructions.mjs';
import { rebuild } from './packages.mjs';
import { VENDOR_FOLDER, writeTarballs } from './tarballs.mjs';

const [argument] = process.argv.slice(2);
// npm runs scripts in the root, and passes the folder where the user typed the command as INIT_CWD.
const app = argument && path.resolve(process.env['INIT_CWD'] ?? '.', argument);
if (app && !existsSync(path.join(app, 'package.json'))) {
  console.error(`${app} has no package.json. Check the path, or run \`npm init -y\` there.`);
  process.exit(1);
}

const destination = app ? path.join(app, VENDOR_FOLDER) : path.join(root, 'release');
await rebuild();
const files = await writeTarballs(destination);

// Yarn and Bun save a path as it was typed, and an absolute one would work only on this machine.
const paths = files.map((file) =>
  app ? `./${VENDOR_FOLDER}/${file}` : path.join(destination, file),
);
console.log(instructionsFor(paths));
