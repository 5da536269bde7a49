import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, onTestFinished, test } from 'vitest';
import { command } from '../../test-support/programs/command.mjs';
import { read, root } from '../../test-support/source.ts';
import { readManifest } from '../release/manifest.mjs';
import { folders } from '../release/packages.mjs';
import { commit, createRepository, git } from './repository.ts';

const DOCKERFILE = 'packages/signaling/docker/Dockerfile';
const MANIFESTS = [root, ...folders].map((folder) =>
  path.relative(root, path.join(folder, 'package.json')),
);
const SOURCE = 'packages/room/src/index.ts';
const { version } = readManifest(root);

test('the packages and the Dockerfile have the version of the root', () => {
  for (const folder of folders) expect(readManifest(folder).version, folder).toBe(version);
  expect(read(DOCKERFILE)).toContain(`@doyen/signaling@${version} `);
});

test("the changelog's first section describes that version", () => {
  const [, section = ''] = read('CHANGELOG.md').split(/^## /m);
  const [heading, ...lines] = section.trim().split('\n');
  expect(heading).toBe(version);
  expect(lines, 'Describe the changes in CHANGELOG.md').not.toEqual([]);
});

test('a package that differs from origin/main has a new version', async () => {
  const { code, output } = await script(root, 'check-version');
  expect(code, output).toBe(0);
});

describe('release:version', () => {
  test('replaces every mention of the version, and starts one section', async () => {
    const { clone } = createClone();
    for (const _ of [1, 2]) expect((await script(clone, 'version', '99.0.0')).code).toBe(0);

    const contentOf = (file: string) => readFileSync(path.join(clone, file), 'utf8');
    for (const file of MANIFESTS) expect(JSON.parse(contentOf(file)).version).toBe('99.0.0');
    expect(contentOf('package.json')).not.toContain(`dist/${version}/`);
    expect(contentOf(DOCKERFILE)).toContain('@doyen/signaling@99.0.0 ');
    expect(contentOf('CHANGELOG.md')).toBe(read('CHANGELOG.md').replace('## ', '## 99.0.0\n\n## '));
  });

  test.each(['', 'minor', 'v1.0.0', '1.0'])('rejects "%s", and changes nothing', async (text) => {
    const { clone } = createClone();
    expect((await script(clone, 'version', text)).code).toBe(1);
    expect(git(clone, 'status', '--short')).toBe('');
  });
});

describe('check-version', () => {
  test.each([[[]], [['--depth=1']]])(
    'requires one new version for any number of commits, in a clone with %j',
    async (options) => {
      const { clone } = createClone(...options);
      expect(await script(clone, 'check-version')).toMatchObject({ code: 0, output: '' });

      edit(clone, SOURCE, 'export', 'export ');
      commit(clone);
      expect(await script(clone, 'check-version')).toMatchObject({
        code: 1,
        output: expect.stringContaining(SOURCE),
      });

      await script(clone, 'version', '99.0.0');
      commit(clone);
      edit(clone, SOURCE, 'export', 'export ');
      commit(clone);
      expect(await script(clone, 'check-version')).toMatchObject({ code: 0, output: '' });
    },
  );

  test.each([
    ['packages/room/package.json', '"dependencies": {', 1],
    ['packages/room/package.json', '"devDependencies": {', 0],
    ['packages/room/src/replicated/README.md', '# ', 0],
  ])('after an edit to %s at %s, exits with %i', async (file, text, code) => {
    const { clone } = createClone();
    edit(clone, file, text, `${text}"new": "1.0.0",`);
    expect((await script(clone, 'check-version')).code).toBe(code);
  });

  test('accepts a checkout that is behind, but not a version that main has taken', async () => {
    const { origin, clone } = createClone();
    await script(origin, 'version', '99.0.0');
    commit(origin);
    git(clone, 'fetch');
    expect((await script(clone, 'check-version')).code).toBe(0);

    await script(clone, 'version', '99.0.0');
    expect((await script(clone, 'check-version')).code).toBe(1);
  });

  test('says when it has nothing to compare with, and fails if that base was named', async () => {
    const { origin } = createClone();
    const output = expect.stringContaining('was not checked');
    expect(await script(origin, 'check-version')).toMatchObject({ code: 0, output });
    expect(await script(origin, 'check-version', 'missing')).toMatchObject({ code: 1, output });
  });
});

function createClone(...options: string[]) {
  const scratch = mkdtempSync(path.join(tmpdir(), 'doyen-version-'));
  onTestFinished(() => rmSync(scratch, { recursive: true }));

  const origin = path.join(scratch, 'origin');
  const tools = ['scripts/release', 'test-support/programs'];
  const samples = [SOURCE, 'packages/room/src/replicated/README.md'];
  createRepository(origin, [...MANIFESTS, DOCKERFILE, 'CHANGELOG.md', ...tools, ...samples]);
  git(scratch, 'clone', ...options, pathToFileURL(origin).href, 'clone');
  return { origin, clone: path.join(scratch, 'clone') };
}

function edit(folder: string, name: string, from: string, to: string): void {
  const file = path.join(folder, name);
  writeFileSync(file, readFileSync(file, 'utf8').replace(from, to));
}

function script(cwd: string, name: string, ...args: string[]) {
  const options = { cwd, limitMs: 30_000, quiet: true };
  return command(process.execPath, [`scripts/release/${name}.mjs`, ...args], options);
}
