// Installs the tarballs from an application's vendor folder, with each package manager.

import { cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { build } from 'esbuild';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { command } from '../../test-support/programs/command.mjs';
import { root, tool } from '../../test-support/programs/workspace.mjs';
import { repeatIf } from '../../test-support/repeats.ts';
import { Site } from '../../test-support/site.ts';
import { instructionsFor } from '../release/instructions.mjs';
import { readManifest } from '../release/manifest.mjs';
import { VENDOR_FOLDER } from '../release/tarballs.mjs';
import { git } from '../test/repository.ts';
import {
  createProject,
  NPM_12,
  PACKAGES,
  packInto,
  printedArguments,
  quiet,
  run,
  succeed,
} from './project.ts';
import { expectFailover, JOB } from './readme-job.ts';

const { version, packageManager = '' } = readManifest(root);
const scratch = mkdtempSync(path.join(tmpdir(), 'doyen-managers-'));
const template = path.join(scratch, 'an app');
const vendor = path.join(template, VENDOR_FOLDER);
let tarballs: string[];

const npx = (...args: string[]) => ['npx', '-y', ...args];
const MANAGERS = [
  // pack.test.ts installs the tarballs with the npm that comes with Node.
  { name: 'npm', program: npx(NPM_12), exec: ['exec', '--offline', '--'] },
  { name: 'pnpm', program: npx(packageManager), exec: ['exec'] },
  { name: 'yarn-1', program: npx('yarn@1.22.22'), exec: ['run'] },
  { name: 'yarn-4', program: npx('--package=@yarnpkg/cli-dist@4.19.0', 'yarn'), exec: ['run'] },
  { name: 'bun', program: [tool('bun', 'bun', 'test-support')], exec: ['run'] },
];

beforeAll(async () => {
  createProject(template);
  mkdirSync(vendor, { recursive: true });
  for (const file of ['doyen-core-0.1.0.tgz', 'doyen-plugin-1.0.0.tgz']) {
    writeFileSync(path.join(vendor, file), '');
  }
  tarballs = await packInto(vendor);
});

afterAll(() => rmSync(scratch, { recursive: true, force: true }));

test('packing replaces an earlier release, and keeps other files', () => {
  const packed = PACKAGES.map((name) => `doyen-${name}-${version}.tgz`);
  expect(new Set(tarballs)).toEqual(new Set(packed));
  expect(new Set(readdirSync(vendor))).toEqual(
    new Set([...packed, '.gitignore', 'doyen-plugin-1.0.0.tgz']),
  );
});

test('git adds the tarballs, even if the application ignores *.tgz', () => {
  const app = copyTemplate('git');
  writeFileSync(path.join(app, '.gitignore'), '*.tgz\n');
  git(app, 'init');
  git(app, 'add', '--all');
  expect(git(app, 'ls-files')).toContain(`${VENDOR_FOLDER}/doyen-core-${version}.tgz`);
});

test('the guide installs from the folder that packing fills', () => {
  expect(printedArguments('docs/guide/installation.md', 'npm install')).toEqual([
    'install',
    `./${VENDOR_FOLDER}/*.tgz`,
  ]);
});

test('packing refuses a folder that is not an application', async () => {
  const { code, output } = await run('scripts/release/pack.mjs', [scratch], root);
  expect(output).toContain(`${scratch} has no package.json`);
  expect(code).toBe(1);
});

for (const { name, program, exec } of MANAGERS) {
  const title = `${name} adds a room twice, and runs the README's job and the signaling command`;
  test(title, repeatIf(name !== 'npm'), async () => {
    const [file = '', ...args] = program;
    const app = copyTemplate(name);
    const env = {
      NO_COLOR: '1',
      npm_config_audit: 'false',
      // Yarn 1 would reuse an earlier run's tarball of the same name.
      YARN_CACHE_FOLDER: path.join(app, 'cache'),
    };
    const manager = (...rest: string[]) =>
      succeed(command(file, [...args, ...rest], { ...quiet(app), env }));

    const printed = instructionsFor(tarballs.map((each) => `./${VENDOR_FOLDER}/${each}`));
    const [, line = ''] = /a room:\s+npm install "(.+)"/.exec(printed) ?? [];
    await manager('add', ...line.split('" "'));
    await manager('add', ...line.split('" "'));

    expect((await manager(...exec, 'doyen-signaling', '--version')).split('\n')).toContain(version);
    expect(await bundle(app, "export * from '@doyen/room';")).toContain('RTCPeerConnection');

    const script = await bundle(app, JOB);
    const site = await Site.listen(({ url }, response) => {
      response.setHeader('content-type', url === '/' ? 'text/html' : 'text/javascript');
      response.end(url === '/' ? '<script type="module" src="/main.js"></script>' : script);
    });
    onTestFinished(() => site.close());
    await expectFailover(site.origin);
  });
}

function copyTemplate(name: string): string {
  const app = path.join(scratch, name);
  cpSync(template, app, { recursive: true });
  return app;
}

/** Uses esbuild, which also resolves Yarn's Plug'n'Play without being started by Yarn. */
async function bundle(app: string, contents: string): Promise<string> {
  const { outputFiles } = await build({
    stdin: { contents, loader: 'ts', resolveDir: app },
    absWorkingDir: app,
    bundle: true,
    write: false,
    format: 'esm',
  });
  return outputFiles[0]?.text ?? '';
}
