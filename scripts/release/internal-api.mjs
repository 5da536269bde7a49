// Keeps `@doyen/core/internal` compatible within a caret range. The other packages accept any core
// in that range, so an application can combine a new core with their older releases.
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { root } from '../workspace.mjs';
import { pendingChangesets } from './packages.mjs';

const RELEASED = path.join(root, 'packages/core/api/released-internal.json');

/** Throws if the next release could break a released sibling package. */
export function checkInternalApi() {
  checkCompatible({
    version: JSON.parse(read('package.json')).version,
    released: JSON.parse(readFileSync(RELEASED, 'utf8')),
    report: read('api/core-internal.api.md'),
    changesets: pendingChangesets().map((file) => readFileSync(file, 'utf8')),
  });
}

/** Records the current declarations as those that later releases must keep. */
export function recordInternalApi() {
  const declarations = declarationsOf(read('api/core-internal.api.md'));
  writeFileSync(RELEASED, `${JSON.stringify(declarations, null, 2)}\n`);
}

/**
 * Throws if a released declaration has changed or is gone, unless a changeset leaves the caret range.
 * Additions are safe, because a sibling's range starts at its own version.
 *
 * @param {{ version: string, released: string[], report: string, changesets: string[] }} state
 */
export function checkCompatible({ version, released, report, changesets }) {
  const bumps = version.startsWith('0.') ? ['minor', 'major'] : ['major'];
  if (changesets.flatMap(bumpsOf).some((bump) => bumps.includes(bump))) return;
  const current = declarationsOf(report);
  const broken = released.filter((declaration) => !current.includes(declaration));
  if (broken.length === 0) return;
  throw new Error(
    `These declarations of @doyen/core/internal have changed since ${version}, whose sibling packages may use them. ` +
      `Restore them, or add a ${bumps[0]} changeset.\n\n${broken.join('\n\n')}\n`,
  );
}

/**
 * Splits an API report into its top-level declarations, without comments.
 *
 * @param {string} report
 */
export function declarationsOf(report) {
  return report
    .replaceAll('\r\n', '\n')
    .split(/^\/\/ @public.*\n/m)
    .slice(1)
    .map((text) => text.replace(/^ *(\/\/|```).*\n?/gm, '').trim());
}

/** The packages share one version, so a bump of any of them applies to the core. */
function bumpsOf(changeset) {
  const [, frontMatter = ''] = changeset.split(/^---\s*$/m);
  return frontMatter.match(/\b(major|minor)(?=['"]?\s*$)/gm) ?? [];
}

function read(file) {
  return readFileSync(path.join(root, 'packages/core', file), 'utf8');
}
