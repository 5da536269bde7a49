// Installs the working tree from a git URL, with each major version of npm.

import { spawn } from 'node:child_process';
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { createServer } from 'vite';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { command, superviseGroup } from '../../test-support/programs/command.mjs';
import { tool } from '../../test-support/programs/workspace.mjs';
import { REPEAT } from '../../test-support/repeats.ts';
import { readSnippet } from '../../test-support/snippet.mjs';
import { files, root } from '../../test-support/source.ts';
import { readManifest } from '../release/manifest.mjs';
import { commit, createRepository } from '../test/repository.ts';
import {
  createProject,
  entryPoints,
  NPM_11,
  NPM_12,
  PACKAGES,
  printedArguments,
  quiet,
  run,
  succeed,
} from './project.ts';
import { expectFailover, JOB } from './readme-job.ts';

/** A busy machine needs several times as long as the half minute of an idle one. */
const INSTALL_MS = 280_000;
const { version } = readManifest(root);
const ALLOW_GIT = printedArguments('README.md', 'npm config set');
const INSTALL = printedArguments('README.md', 'npm install git+');
const SIGNALING = printedArguments('docs/guide/deployment.md', 'npx ');

const scratch = realpathSync(mkdtempSync(path.join(tmpdir(), 'doyen-git-')));
const repository = path.join(scratch, 'doyen');

beforeAll(() => createRepository(repository, [...files, '.gitignore', '.gitattributes']));
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

describe(NPM_12, () => describeInstallation(NPM_12));
describe(NPM_11, REPEAT, () => describeInstallation(NPM_11));

function describeInstallation(release: string): void {
  const project = path.join(scratch, release);
  const write = (file: string, text: string) => writeFileSync(path.join(project, file), text);
  const npm = (cwd: string, ...args: string[]) =>
    command('npx', ['-y', release, ...args, '--no-audit', '--no-fund'], {
      ...quiet(cwd),
      limitMs: INSTALL_MS,
    });

  async function createApp(folder: string): Promise<string> {
    await succeed(command('npx', ['-y', release, ...ALLOW_GIT], quiet(createProject(folder))));
    return folder;
  }

  /** `npx` is `npm exec`, which lets the test choose the version. */
  const npx = ['-y', release, 'exec', '--offline', '--'];
  let firstNpx: { output: string };

  beforeAll(async () => {
    const args = INSTALL.map((arg) => arg.replace('git+file:///path/to/doyen', urlOf(repository)));
    await succeed(npm(await createApp(project), ...args));
    firstNpx = await command('npx', [...npx, ...SIGNALING, '--version'], quiet(project));
    // Every test thereby also shows that a later installation keeps the links.
    const others = ['react@19', 'yjs@13', 'pg@8', '@types/react@19', '@types/node@26'];
    await succeed(npm(project, 'install', ...others));
  }, 2 * INSTALL_MS);

  test("builds the same code and declarations as the workspace's checked build", () => {
    for (const name of PACKAGES) {
      const installed = path.join(project, 'node_modules/@doyen', name, 'dist');
      const built = readdirSync(installed, { recursive: true, encoding: 'utf8' });
      const compiled = built.filter((file) => /(?<!^doyen)\.(js|d\.ts)$/.test(file));
      const differs = (file: string) =>
        !readFileSync(path.join(installed, file)).equals(
          readFileSync(path.join(root, 'packages', name, 'dist', file)),
        );
      expect(compiled).toContain('types/index.d.ts');
      expect(compiled.filter(differs), name).toEqual([]);
    }
  });

  test('type-checks and imports every entry point', async () => {
    const imports = entryPoints().map((entry, at) => `export * as e${at} from '${entry}';`);
    write('entries.ts', imports.join('\n'));
    const options = ['--strict', '--target', 'es2022', '--module', 'nodenext', '--types', 'node'];
    const checked = ['--skipLibCheck', 'false', '--skipDefaultLibCheck'];
    await succeed(run(tool('typescript', 'tsc'), [...options, ...checked, 'entries.ts'], project));
    await succeed(run('entries.js', [], project));
  });

  test.each([
    ['react', 'react'],
    ['yjs', 'yjs'],
    ['room', 'pg'],
    ['room', '@doyen/core'],
  ])("%s uses the application's copy of %s", (name, peer) => {
    const folder = realpathSync(path.join(project, 'node_modules/@doyen', name));
    const resolveFrom = (from: string) => createRequire(`${from}/`).resolve(peer);
    expect(resolveFrom(folder)).toBe(resolveFrom(project));
  });

  test("runs the README's job under Vite, which fails over and builds", async () => {
    write('index.html', '<script type="module" src="/main.ts"></script>');
    write('main.ts', JOB);
    const server = await createServer({
      root: project,
      configFile: false,
      logLevel: 'error',
      server: { host: '127.0.0.1', port: 0 },
    });
    onTestFinished(() => server.close());
    const url = (await server.listen()).resolvedUrls?.local[0] ?? '';
    await expectFailover(url);

    await succeed(run(tool('vite', 'vite'), ['build'], project));
  });

  test("runs the guide's room server", async () => {
    const guide = (marker: string) => readSnippet('docs/guide/room-server.md', marker);
    write('cinema.js', guide('// cinema.js'));
    write('server.js', `${guide('// server.js').replace('8787', '0')}\nawait rooms.close();`);
    const options = { ...quiet(project), env: { ROOMS_DIR: 'volume' } };
    await succeed(command(process.execPath, ['server.js'], options));
    expect(readdirSync(path.join(project, 'volume'))).toContain('lock');
  });

  test('npx finds the signaling server before any other installation', () => {
    expect(firstNpx.output.split('\n')).toContain(version);
  });

  test('starts the signaling server with npx, without the registry', async () => {
    const server = spawn('npx', [...npx, ...SIGNALING], {
      cwd: project,
      env: { ...process.env, HOST: '127.0.0.1', PORT: '0' },
      detached: true,
    });
    onTestFinished(superviseGroup(server));
    let output = '';
    for (const stream of [server.stdout, server.stderr]) {
      stream.on('data', (chunk) => {
        output += chunk;
      });
    }

    await expect.poll(() => output, { timeout: 60_000 }).toContain('doyen-signaling: ws://');
  });

  describe('with a repository that has only the built manifests, to save time', () => {
    const built = path.join(scratch, `${release.replace('@', '-')}-built`);
    let current: string;

    beforeAll(() => {
      createRepository(built, [
        'scripts/release',
        'test-support/programs',
        'packages/signaling/docker',
        'CHANGELOG.md',
      ]);
      // The installation's thousands of other files would only slow down git and npm.
      for (const file of ['.', ...PACKAGES.map((name) => `dist/${version}/${name}`)]) {
        const manifest = path.join(file, 'package.json');
        cpSync(path.join(project, 'node_modules/doyen', manifest), path.join(built, manifest));
      }

      // npm would download everything else for each installation.
      const { dependencies = {}, devDependencies: _, ...fields } = readManifest(built);
      const links = Object.entries(dependencies).filter(([name]) => name.startsWith('@doyen/'));
      const manifest = { ...fields, dependencies: Object.fromEntries(links) };
      writeFileSync(path.join(built, 'package.json'), JSON.stringify(manifest, null, 2));
      current = `${urlOf(built)}#${commit(built)}`;
    });

    test('upgrades, installs from the lockfile, and rolls back', async () => {
      const app = await createApp(path.join(scratch, `${release}-upgrade`));
      const versions = () =>
        PACKAGES.map((name) => readManifest(path.join(app, 'node_modules/@doyen', name)).version);
      const all = (expected: string) => PACKAGES.map(() => expected);
      const next = `${urlOf(built)}#${await releaseAgain(built, '99.0.0')}`;

      await succeed(npm(app, 'install', current));
      await succeed(npm(app, 'install', next));
      expect(versions()).toEqual(all('99.0.0'));
      await succeed(npm(app, 'ci'));
      expect(versions()).toEqual(all('99.0.0'));
      // A team may use both versions with one lockfile.
      const other = release === NPM_11 ? NPM_12 : NPM_11;
      await succeed(command('npx', ['-y', other, 'ci', '--no-audit'], quiet(app)));
      expect(versions()).toEqual(all('99.0.0'));
      await succeed(npm(app, 'install', current, '--legacy-peer-deps'));
      expect(versions()).toEqual(all(version));
    });

    test('is refused beside an older core, with advice that works', async () => {
      const app = await createApp(path.join(scratch, `${release}-older`));
      mkdirSync(path.join(app, 'core'));
      writeFileSync(
        path.join(app, 'core/package.json'),
        '{"name":"@doyen/core","version":"0.1.0"}',
      );
      await succeed(npm(app, 'install', './core'));
      // npm 12 runs a dependency's scripts only if the application has approved them.
      if (release === NPM_12) {
        const manifest = { ...readManifest(app), allowScripts: { [current]: true } };
        writeFileSync(path.join(app, 'package.json'), JSON.stringify(manifest));
      }

      const { code, output } = await npm(app, 'install', current);
      expect(output).toContain('Run `npm uninstall @doyen/core`');
      expect(code).toBe(1);
      expect(readManifest(app).dependencies).toEqual({ '@doyen/core': 'file:core' });

      await succeed(npm(app, 'uninstall', '@doyen/core'));
      await succeed(npm(app, 'install', current));
      expect(readManifest(path.join(app, 'node_modules/@doyen/core')).version).toBe(version);
    });
  });
}

function urlOf(folder: string): string {
  return `git+${pathToFileURL(folder)}`;
}

/** Commits the same build under another version, and returns the commit. */
async function releaseAgain(folder: string, next: string): Promise<string> {
  await succeed(run('scripts/release/version.mjs', [next], folder));
  for (const name of PACKAGES) {
    const copy = path.join(folder, 'dist', next, name);
    cpSync(path.join(folder, 'dist', version, name), copy, { recursive: true });
    const manifest = { ...readManifest(copy), version: next };
    writeFileSync(path.join(copy, 'package.json'), JSON.stringify(manifest));
  }

  rmSync(path.join(folder, 'dist', version), { recursive: true });
  return commit(folder);
}
