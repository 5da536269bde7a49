// `npm run setup:debian [-- SUITE...]` installs the browsers and servers that the suites need. Run it as root.
import { execFileSync } from 'node:child_process';
import { findMissing } from './program.mjs';
import { programsOf, SUITES } from './suites.mjs';

const names = process.argv.slice(2);
const suites = SUITES.filter(({ name }) => names.length === 0 || names.includes(name));
const packages = (await findMissing(programsOf(suites))).flatMap((program) => program.packages);
if (packages.length > 0) {
  console.log(`Installing ${packages.join(', ')}`);
  aptGet('update');
  aptGet('install', '-y', '--no-install-recommends', ...packages);
}

function aptGet(...args) {
  execFileSync('apt-get', args, {
    stdio: ['ignore', 'ignore', 'inherit'],
    env: { ...process.env, DEBIAN_FRONTEND: 'noninteractive' },
  });
}
