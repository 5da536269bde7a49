// @ts-check
// Runs in an application that has installed Doyen from a git URL, so it can import only built-ins.
// If the application has its own copy of a package, npm nests the link to ours without a warning,
// and the application would run a mix of two releases. Peer dependencies would prevent that too,
// but `--legacy-peer-deps` removes their links. npm 12 runs this only if the user approves it.
import { existsSync, readdirSync } from 'node:fs';
import path from 'node:path';

const root = path.join(import.meta.dirname, '../..');
const nested = path.join(root, 'node_modules/@doyen');
const isDependency = path.basename(path.dirname(root)) === 'node_modules';

if (isDependency && existsSync(nested)) {
  const names = readdirSync(nested).map((name) => `@doyen/${name}`);
  console.error(`Doyen cannot be installed beside another copy of ${names.join(', ')}.`);
  console.error(`Run \`npm uninstall ${names.join(' ')}\`, and install it again.`);
  process.exitCode = 1;
}
