// `npm run setup:debian [-- PACKAGE... SUITE...]` installs the browsers and servers that those
// tests need, or all of them. Run it as root.
import { execFileSync } from 'node:child_process';
import { findMissing } from '../test-support/programs/program.mjs';
import { parseSelection, programsOf, select } from './runner/plan.mjs';
import { SUITES } from './runner/suites.mjs';

const args = process.argv.slice(2);
const { selected } = select(SUITES, parseSelection(args.length > 0 ? args : ['--all', '--extra']));
const packages = (await findMissing(programsOf(selected))).flatMap((program) => program.packages);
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
