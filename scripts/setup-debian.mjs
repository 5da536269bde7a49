// `npm run setup:debian` installs the browsers and servers that `npm test -- --all` needs. Run it as root.
import { execFileSync } from 'node:child_process';
import { findMissing } from './program.mjs';
import { programsOf, SUITES } from './suites.mjs';

const packages = (await findMissing(programsOf(SUITES))).flatMap((program) => program.packages);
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
