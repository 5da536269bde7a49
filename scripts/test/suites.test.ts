import path from 'node:path';
import { describe, expect, test } from 'vitest';
import { command } from '../command.mjs';
import { Program } from '../program.mjs';
import { PROJECTS, plan } from '../suites.mjs';
import { tool } from '../workspace.mjs';
import { files, root } from './source.ts';

test('every test file runs in exactly one suite', async () => {
  const args = [tool('vitest', 'vitest'), 'list', '--filesOnly'];
  const options = { cwd: root, limitMs: 60_000, quiet: true, env: { NO_COLOR: '1' } };
  const { output } = await command(process.execPath, args, options);
  const listed = [...output.matchAll(/^\[[a-z-]+\] (.+)$/gm)].map(([, file]) => file);
  const inPlaywright = files.filter((file) => /^(demo|docs)\/e2e\/.*\.spec\.ts$/.test(file));
  expect([...listed, ...inPlaywright].sort()).toEqual(
    files.filter((file) => /\.(test|spec)\.[cm]?[jt]sx?$/.test(file)),
  );
});

test('every project pattern matches a file', () => {
  const tests = files.filter((file) => file.endsWith('.test.ts'));
  const isStale = (pattern: string) => !tests.some((file) => path.posix.matchesGlob(file, pattern));
  expect(PROJECTS.flatMap(({ include }) => include).filter(isStale)).toEqual([]);
});

describe('suite selection', () => {
  const absent = new Program({ name: 'doyen-absent', variable: 'DOYEN_ABSENT' });
  const fast = { name: 'fast', description: 'fast tests', isDefault: true };
  const slow = { name: 'slow', description: 'slow tests' };
  const suites = [fast, slow, { ...fast, name: 'external', programs: [absent] }];
  const advice = {
    name: 'external',
    reason: expect.stringContaining('apt-get install doyen-absent'),
  };

  test('by default, omits optional suites and those that lack a program', async () => {
    expect(await plan(suites, {})).toEqual({
      runnable: [fast],
      blocked: [],
      omitted: [{ name: 'slow', reason: 'slow tests' }, advice],
    });
  });

  test('with --all, a missing program fails only the suite that needs it', async () => {
    expect(await plan(suites, { all: true })).toEqual({
      runnable: [fast, slow],
      blocked: [advice],
      omitted: [],
    });
  });

  test('selects suites by name', async () => {
    expect(await plan(suites, { names: ['slow', 'external'] })).toMatchObject({
      runnable: [slow],
      blocked: [advice],
    });
  });

  test('rejects an unknown name and lists the valid ones', async () => {
    await expect(plan(suites, { names: ['fats'] })).rejects.toThrow(/"fats".*fast, slow, external/);
  });
});
