// An installation from a git URL reads only the root's manifest, which therefore repeats parts of
// the packages' manifests.
import path from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../../test-support/source.ts';
import { readManifest } from '../release/manifest.mjs';
import { folders } from '../release/packages.mjs';

const manifest = readManifest(root);
const builtFolder = (name: string) => `dist/${manifest.version}/${path.posix.basename(name)}`;

test('the root depends on every package, and on exactly what they depend on', () => {
  const expected = folders
    .map(readManifest)
    .flatMap(({ name, dependencies = {} }) => [
      `${name} file:${builtFolder(name)}`,
      ...listOf(dependencies).filter((entry) => !entry.startsWith('@doyen/')),
    ]);
  expect(new Set(listOf(manifest.dependencies))).toEqual(new Set(expected));
});

test('the root has the commands of the packages', () => {
  const commands = folders
    .map(readManifest)
    .flatMap(({ name, bin = {} }) =>
      Object.entries(bin).map(([key, file]) => [key, path.posix.join(builtFolder(name), file)]),
    );
  expect(manifest.bin).toEqual(Object.fromEntries(commands));
});

test.each(['simple-peer', 'eventemitter3'])('the root bundles the same %s as pnpm', (name) => {
  const { devDependencies = {} } = readManifest(path.join(root, 'packages/webrtc'));
  expect(manifest.devDependencies).toHaveProperty([name], devDependencies[name]);
});

function listOf(dependencies: Record<string, string> = {}): string[] {
  return Object.entries(dependencies).map(([name, range]) => `${name} ${range}`);
}
