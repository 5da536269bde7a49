import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { command } from '../../test-support/programs/command.mjs';
import { root } from '../../test-support/source.ts';

/**
 * Like pnpm, this saves the whole lockfile only after an installation without filters, and succeeds
 * even if it cannot download an optional package.
 */
const NPX = `#!/bin/sh
shift 4
echo "\${*:-everything}" >>calls
[ -z "$IS_OFFLINE" ] || { echo ERR_PNPM_FETCH >&2; exit 1; }
modules=node_modules/.pnpm/@tool+linux@1.0.0/node_modules
mkdir -p $modules
[ -n "$LOSES_BINARY" ] || mkdir -p $modules/@tool/linux
{ sed '1,/^---$/d' pnpm-lock.yaml; printf %s "$*"; } >node_modules/.pnpm/lock.yaml
`;

const LOCKFILE = `---
importers: {}
---
snapshots:
  '@tool/darwin@1.0.0':
    optional: true
  '@tool/linux@1.0.0':
    optional: true
`;

/** Creates a workspace that has only the installer. */
function createWorkspace() {
  const folder = mkdtempSync(path.join(tmpdir(), 'doyen-install-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const write = (file: string, text: string) =>
    writeFileSync(path.join(folder, file), text, { mode: 0o755 });

  for (const file of ['package.json', 'test-support/programs']) {
    cpSync(path.join(root, file), path.join(folder, file), { recursive: true });
  }
  mkdirSync(path.join(folder, 'scripts'));
  write('scripts/bundle-simple-peer.mjs', '');
  write('pnpm-lock.yaml', LOCKFILE);
  write('npx', NPX);
  write('calls', '');

  return {
    write,
    /** The filters of each installation so far. */
    calls: () => readFileSync(path.join(folder, 'calls'), 'utf8').trim().split('\n'),
    install(projects: string[], env = {}) {
      const script = `import { install } from './test-support/programs/workspace.mjs';
        process.exitCode = (await install(...${JSON.stringify(projects)})) ? 0 : 1;`;
      return command(process.execPath, ['--input-type=module', '--eval', script], {
        cwd: folder,
        env: { ...env, PATH: `${folder}:${process.env['PATH']}` },
        limitMs: 30_000,
        quiet: true,
      });
    },
  };
}

describe.runIf(process.platform !== 'win32')('install()', () => {
  test('installs what a command lacks, once, and keeps what the others need', async () => {
    const { install, calls } = createWorkspace();
    for (const projects of [['demo'], ['demo'], ['docs'], ['demo'], [], ['example'], []]) {
      expect((await install(projects)).code).toBe(0);
    }
    expect(calls()).toEqual([
      '--filter=demo...',
      '--filter=demo... --filter=docs...',
      'everything',
    ]);
  });

  test.each(['pnpm-lock.yaml', 'node_modules/.pnpm/lock.yaml'])(
    'installs again after %s has changed',
    async (file) => {
      const { install, calls, write } = createWorkspace();
      await install(['demo']);
      write(file, 'second');
      await install(['demo']);
      expect(calls()).toEqual(['--filter=demo...', '--filter=demo...']);
    },
  );

  test("shows the package manager's error, and tries again in the next run", async () => {
    const { install, calls } = createWorkspace();
    expect(await install(['demo'], { IS_OFFLINE: '1' })).toMatchObject({
      code: 1,
      output: 'ERR_PNPM_FETCH\n',
    });
    expect((await install(['demo'])).code).toBe(0);
    expect(calls()).toHaveLength(2);
  });

  test.each([
    { projects: ['docs'], retry: '--filter=docs... --filter=demo...' },
    { projects: [], retry: 'everything' },
  ])(
    'names a binary that pnpm failed to download for $projects, and tries again in any next run',
    async ({ projects, retry }) => {
      const { install, calls } = createWorkspace();
      expect(await install(projects, { LOSES_BINARY: '1' })).toMatchObject({
        code: 1,
        output: 'pnpm could not download @tool/linux. Check the connection, and try again.\n',
      });
      expect((await install(['demo'])).code).toBe(0);
      expect(calls().slice(1)).toEqual([retry]);
    },
  );
});
