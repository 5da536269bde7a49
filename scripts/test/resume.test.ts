// Tests `--resume` in a small repository, whose suites take no time.
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { beforeEach, describe, expect, test, vi } from 'vitest';
import { command } from '../../test-support/programs/command.mjs';
import { files, read, root } from '../../test-support/source.ts';
import { Inputs } from '../runner/inputs.mjs';
import { Passes, RECORD } from '../runner/passes.mjs';
import { suiteOf } from '../runner/patterns.mjs';
import { BUILD, SUITES } from '../runner/suites.mjs';
import { git } from './repository.ts';

let folder: string;

function write(texts: Record<string, string>): void {
  for (const [file, text] of Object.entries(texts)) {
    mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
    writeFileSync(path.join(folder, file), text);
  }
}

beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'doyen-resume-'));
  git(folder, 'init');
  write({ '.gitignore': 'node_modules\ndist\n' });
  return () => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  };
});

describe('a suite that has passed', () => {
  const suites = [{ name: 'unit' }, { name: 'io' }, { name: 'lint', script: ['lint'] }];
  const ALL = ['unit', 'io', 'lint'];

  function due(selected = suites): string[] {
    const passes = new Passes(folder, suites, selected);
    return selected.filter((suite) => !passes.has(suite)).map(({ name }) => name);
  }

  beforeEach(() => {
    write({
      'packages/core/package.json': '{ "name": "core" }',
      'packages/core/src/index.ts': '',
      'packages/core/test/a.test.ts': '',
      'packages/room/package.json': '{ "name": "room", "dependencies": { "core": "*" } }',
      'packages/room/src/index.ts': '',
      'packages/room/test/b.io.test.ts': "import '../../../test-support/guide.ts';",
      'test-support/guide.ts': "readSnippet('docs/guide/rooms.md');",
      'docs/guide/rooms.md': '',
    });
    const passes = new Passes(folder, suites, suites);
    for (const suite of suites) passes.set(suite, true);
  });

  test.each([
    ['its own test', 'packages/core/test/a.test.ts', ['unit', 'lint']],
    ['a new test', 'packages/core/test/c.io.test.ts', ['io', 'lint']],
    ['its package', 'packages/room/src/index.ts', ['io', 'lint']],
    ['a dependency of its package', 'packages/core/src/index.ts', ALL],
    ['a guide that its helper reads', 'docs/guide/rooms.md', ['io', 'lint']],
    ['a file that is in no part', 'pnpm-lock.yaml', ALL],
    ['nothing but the build', 'packages/core/dist/index.js', []],
  ])('is due again, and no other, after a change to %s', (_, file, names) => {
    expect(due()).toEqual([]);
    write({ [file]: '// Changed' });
    expect(due()).toEqual(names);
  });

  test('is due again after a file was deleted', () => {
    rmSync(path.join(folder, 'packages/room/src/index.ts'));
    expect(due()).toEqual(['io', 'lint']);
  });

  test("is due again with other seeds, or for one package's tests", () => {
    expect(due([{ name: 'io', filters: ['packages/room/'] }])).toEqual(['io']);
    vi.stubEnv('DOYEN_BATCH', '1234567');
    expect(due()).toEqual(ALL);
  });

  test.each(['', '{ "unit": "', 'null', '[]', '"unit"', '{ "unit": true }'])(
    'is due again if the record is damaged to %j',
    (text) => {
      write({ [RECORD]: text });
      expect(due()).toEqual(ALL);
    },
  );

  test('is due again without a record, or without git', () => {
    rmSync(path.join(folder, '.git'), { recursive: true });
    expect(due()).toEqual(ALL);
    git(folder, 'init');
    rmSync(path.join(folder, RECORD));
    expect(due()).toEqual(ALL);
  });
});

test('npm test reruns what has failed, names what it has not run, and does not count that', async () => {
  for (const each of ['scripts/test.mjs', 'scripts/runner', 'test-support']) {
    const filter = (file: string) => !/node_modules|formats/.test(path.relative(root, file));
    cpSync(path.join(root, each), path.join(folder, each), { recursive: true, filter });
  }
  const scripts = { typecheck: 'exit 0', lint: 'exit 0', 'lint:unused': 'node dist/check.js' };
  write({
    'package.json': JSON.stringify({ scripts }),
    'packages/core/package.json': '{}',
    'scripts/bundle-simple-peer.mjs': '',
  });
  async function resume() {
    const args = ['scripts/test.mjs', 'lint', 'unused', '--resume'];
    const { code, output } = await command(process.execPath, args, { cwd: folder, quiet: true });
    return [code, ...output.split('━━━ result ━━━\n')[1].trim().split('\n')];
  }

  expect(await resume()).toEqual([1, 'failed: unused: exited with code 1', '2 passed, 1 failed']);

  write({ 'dist/check.js': '' });
  expect(await resume()).toEqual([
    0,
    'not run: lint, whose inputs are unchanged since its last pass',
    '2 passed, 0 failed',
  ]);
});

test('the guides are inputs of the suites that run their code', () => {
  const inputs = new Inputs(root, SUITES);
  const readers = SUITES.filter((suite) => inputs.of(suite).includes('docs/guide/yjs.md'));
  const names = readers.map(({ name }) => name);
  expect(names).toEqual(expect.arrayContaining(['browser', 'examples', 'snippets', 'repository']));
  expect(names).not.toContain('native');
});

test('a suite whose tests search all files has them all as its inputs', () => {
  const inputs = new Inputs(root, SUITES);
  const searches = files.filter(
    (file) => file.endsWith('.test.ts') && /\bfiles\b[^;]*\/source\.ts';/.test(read(file)),
  );
  const suites = new Set(searches.map((file) => suiteOf(file, SUITES)));
  expect(suites.size).toBeGreaterThan(1);
  for (const suite of suites) {
    expect(inputs.of(suite), `${suite.name} needs readsEverything`).toEqual(inputs.of(BUILD));
  }
});
