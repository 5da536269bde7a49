// @ts-check
// `node scripts/release/check-version.mjs [BASE]` fails if the working tree changes a package, but
// has no higher version than the commit BASE, which defaults to origin/main. It compares with what
// has been released instead of the previous commit, so that several commits can share a version.
import { execFileSync, spawnSync } from 'node:child_process';
import path from 'node:path';
import { root } from '../../test-support/programs/workspace.mjs';
import { readManifest } from './manifest.mjs';

const CODE = ['src', 'bin', 'simple-peer'].map((folder) => `:(glob)packages/*/${folder}/**`);
/** These are development dependencies, but @doyen/webrtc contains them. */
const BUNDLED = ['simple-peer', 'eventemitter3'];

const [requestedBase] = process.argv.slice(2);
const base = requestedBase ?? 'origin/main';
const ancestor = spawnSync('git', ['merge-base', base, 'HEAD'], { cwd: root, encoding: 'utf8' });

if (ancestor.status === 0) {
  check(ancestor.stdout.trim());
} else {
  // An archive or a shallow clone may lack origin/main. A base that was asked for has to exist.
  console.error(`The version was not checked: this checkout shares no history with ${base}.`);
  process.exitCode = requestedBase === undefined ? 0 : 1;
}

/** @param {string} since The last commit that the base and the working tree have in common. */
function check(since) {
  const changed = [
    ...changedFiles(since, 'ADM', [...CODE, ':(exclude)*.md']),
    ...changedFiles(since, 'M', [':(glob)packages/*/package.json']).filter(
      (file) => shipped(manifestAt(since, file)) !== shipped(manifestNow(file)),
    ),
  ];

  // The base's tip counts here, because it may have taken the same version since the branch began.
  const released = manifestAt(base, 'packages/core/package.json').version;
  const { version } = manifestNow('packages/core/package.json');
  if (changed.length === 0 || version.localeCompare(released, 'en', { numeric: true }) > 0) return;

  console.error(`These files have changed, but ${base} has already released ${released}:`);
  for (const file of changed) console.error(`  ${file}`);
  console.error('Run `npm run release:version -- VERSION` with a higher version.');
  process.exitCode = 1;
}

/**
 * @param {string} since
 * @param {string} kinds As for git's `--diff-filter`.
 * @param {string[]} paths
 */
function changedFiles(since, kinds, paths) {
  const options = ['--name-only', '--no-renames', `--diff-filter=${kinds}`];
  return git('diff', ...options, since, '--', ...paths).match(/.+/g) ?? [];
}

/**
 * @param {string} commit
 * @param {string} file
 * @returns {import('./manifest.mjs').Manifest}
 */
function manifestAt(commit, file) {
  return JSON.parse(git('show', `${commit}:${file}`));
}

/** @param {string} file */
function manifestNow(file) {
  return readManifest(path.join(root, path.dirname(file)));
}

/**
 * Returns the part of a manifest that affects users, as a string to compare.
 *
 * @param {import('./manifest.mjs').Manifest} manifest
 */
function shipped({ devDependencies = {}, ...fields }) {
  return JSON.stringify([fields, BUNDLED.map((name) => devDependencies[name])]);
}

/** @param {string[]} args */
function git(...args) {
  return execFileSync('git', args, { cwd: root, encoding: 'utf8' });
}
