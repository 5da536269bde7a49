import { expect, test } from 'vitest';
import { checkCompatible, declarationsOf } from '../release/internal-api.mjs';
import { files, read } from './source.ts';

const report = read('packages/core/api/core-internal.api.md');
const released = declarationsOf(report);

const removed = report.replace(/^export const MAX_TIMER_MS.*$/m, '');
const changed = report.replace('readonly cancel:', 'readonly stop:');

function release(next: string, version: string, ...bumps: string[]): () => void {
  const changesets = bumps.map((bump) => `---\n"@doyen/core": ${bump}\n---\n\nNothing major\n`);
  return () => checkCompatible({ version, released, report: next, changesets });
}

test('a patch release cannot remove or change what sibling packages import', () => {
  expect(release(removed, '0.1.0', 'patch')).toThrow(/add a minor changeset.*MAX_TIMER_MS/s);
  expect(release(changed, '0.1.0', 'patch')).toThrow('class Alarm');
  expect(release(changed, '0.1.0')).toThrow('class Alarm');
});

test('a patch release can add declarations', () => {
  const added = report.replace('// @public', '// @public\nexport const ADDED = 1;\n\n// @public');
  expect(release(added, '0.1.0', 'patch')).not.toThrow();
});

test('only a release outside the caret range can break the internal API', () => {
  expect(release(changed, '0.1.0', 'patch', 'minor')).not.toThrow();
  expect(release(changed, '1.2.0', 'minor')).toThrow('add a major changeset');
  expect(release(changed, '1.2.0', 'major')).not.toThrow();
});

test('sibling packages accept only the caret range of their own version of the core', () => {
  const manifests = files
    .filter((file) => /^packages\/(?!core\/)[^/]+\/package\.json$/.test(file))
    .map((file) => JSON.parse(read(file)));
  expect(manifests).toHaveLength(5);
  for (const { peerDependencies, dependencies = {} } of manifests) {
    expect(peerDependencies['@doyen/core']).toBe('workspace:^');
    // No report covers what siblings share with each other, so those versions are exact.
    for (const name of Object.keys(dependencies).filter((key) => key.startsWith('@doyen/')))
      expect(dependencies[name]).toBe('workspace:*');
  }
});
