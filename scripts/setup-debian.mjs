// `npm run setup:debian [-- PACKAGE... SUITE...]` installs the browsers and servers that those
// tests need, or all of them. Run it as root.
import { execFileSync } from 'node:child_process';
import { findMissing } from '../test-support/programs/program.mjs';
import { programsOf, select } from './runner/plan.mjs';
import { SUITES } from './runner/suites.mjs';

// .ci/run passes on its arguments, which can include the `--all` of `npm test`.
const names = process.argv.slice(2).filter((name) => name !== '--all');
const { selected } = select(SUITES, { all: names.length === 0, names });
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
