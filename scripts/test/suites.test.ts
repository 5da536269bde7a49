import path from 'node:path';
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { command } from '../../test-support/programs/command.mjs';
import { Program } from '../../test-support/programs/program.mjs';
import { tool } from '../../test-support/programs/workspace.mjs';
import { files, root } from '../../test-support/source.ts';
import { PACKAGES, plan, select } from '../runner/plan.mjs';
import { estimateSeconds, limitMs, schedule } from '../runner/schedule.mjs';
import { PROJECTS, SUITES } from '../runner/suites.mjs';

/** Every test file and its suite, according to Vitest. */
let inVitest: { suite: string; file: string }[];

beforeAll(async () => {
  const args = [tool('vitest', 'vitest'), 'list', '--filesOnly'];
  const options = { cwd: root, limitMs: 60_000, quiet: true, env: { NO_COLOR: '1' } };
  const { output } = await command(process.execPath, args, options);
  const lines = [...output.matchAll(/^\[([\w-]+)\] (.+)$/gm)];
  inVitest = lines.map(([, suite = '', file = '']) => ({ suite, file }));
});

test('every test file runs in exactly one suite', () => {
  const listed = inVitest.map(({ file }) => file);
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
  const fast = { name: 'fast', description: 'fast tests', seconds: 1, isDefault: true };
  const slow = { name: 'slow', description: 'slow tests', seconds: 9 };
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

  test('a suite that needs a newer Node fails only if it is named', async () => {
    const future = [{ ...fast, minNode: 999 }];
    const verdict = [{ name: 'fast', reason: 'Run it on Node 999 or later.' }];
    expect(await plan(future, { all: true })).toMatchObject({ blocked: [], omitted: verdict });
    expect(await plan(future, { names: ['fast'] })).toMatchObject({ blocked: verdict });
  });

  test('rejects an unknown name and lists the valid ones', async () => {
    await expect(plan(suites, { names: ['fats'] })).rejects.toThrow(/"fats".*fast, slow, external/);
  });
});

describe('package selection', () => {
  test.each(PACKAGES)('%s runs each of its test files once, and no others', (owner) => {
    const { selected } = select(SUITES, { names: [owner] });
    // Vitest runs the files of a project whose paths contain one of the filters.
    const runs = selected.map(({ name, folders = [''] }) =>
      inVitest
        .filter(({ suite, file }) => suite === name && folders.some((part) => file.includes(part)))
        .map(({ file }) => file),
    );
    expect(runs).not.toContainEqual([]);
    expect(runs.flat().sort()).toEqual(
      files.filter((file) => file.startsWith(`packages/${owner}/`) && file.endsWith('.test.ts')),
    );
  });

  test('no suite has the name of a package', () => {
    expect(SUITES.filter(({ name }) => PACKAGES.includes(name))).toEqual([]);
  });

  const absent = new Program({ name: 'doyen-absent', variable: 'DOYEN_ABSENT' });
  const suites = [
    { name: 'lint', isDefault: true, script: ['lint'] },
    { name: 'fast', include: ['**/*.test.ts'] },
    { name: 'external', include: ['**/browser/*.test.ts'], programs: [absent] },
    { name: 'other', include: ['packages/yjs/**'] },
  ].map((suite) => ({ ...suite, description: 'tests', seconds: 1 }));
  const fast = { name: 'fast', folders: ['packages/react/'] };
  const advice = { name: 'external', reason: absent.advice };

  test('omits a suite that lacks a program, with advice', async () => {
    expect(await plan(suites, { names: ['react'] })).toMatchObject({
      runnable: [fast],
      blocked: [],
      omitted: [advice],
    });
  });

  test('a missing program is a failure if its suite is named, or with --all', async () => {
    expect((await plan(suites, { names: ['react', 'external'] })).blocked).toEqual([advice]);
    expect((await plan(suites, { names: ['react'], all: true })).blocked).toEqual([advice]);
  });

  test('limits named suites to the package, except for scripts', () => {
    const { selected } = select(suites, { names: ['react', 'fast', 'lint'] });
    expect(selected).toEqual([suites[0], expect.objectContaining(fast)]);
  });

  test('combines several packages', () => {
    const { selected } = select(suites, { names: ['react', 'room', 'fast'] });
    expect(selected).toMatchObject([{ folders: ['packages/react/', 'packages/room/'] }]);
  });

  test('rejects a suite that has no tests of the package, and lists those that do', () => {
    expect(() => select(suites, { names: ['react', 'other'] })).toThrow(/"other".*fast, external/);
  });
});

describe('scheduling', () => {
  /** Returns when each suite starts, in virtual seconds, on three cores. */
  async function startTimes(suites: Record<string, Parameters<typeof schedule>[0][number]>) {
    vi.useFakeTimers({ now: 0 });
    onTestFinished(() => void vi.useRealTimers());
    const starts: Record<string, number> = {};
    const named = Object.entries(suites).map(([name, suite]) => ({ name, ...suite }));
    const run = ({ name, seconds }: (typeof named)[number]) => {
      starts[name] = Date.now() / 1000;
      return new Promise<void>((resolve) => setTimeout(resolve, seconds * 1000));
    };
    await Promise.all([schedule(named, run, 3), vi.runAllTimersAsync()]);
    return starts;
  }

  test('no real-time suite starts until every simulation has ended', async () => {
    expect(
      await startTimes({
        browser: { seconds: 50, isRealTime: true },
        lint: { seconds: 1 },
        simulations: { seconds: 20 },
      }),
    ).toEqual({ simulations: 0, lint: 0, browser: 20 });
  });

  test('the longest suites start first, within the capacity', async () => {
    expect(
      await startTimes({
        short: { seconds: 5 },
        alone: { seconds: 7, workers: Infinity },
        second: { seconds: 10, workers: 2 },
        first: { seconds: 20, workers: 2 },
      }),
    ).toEqual({ first: 0, short: 0, second: 20, alone: 30 });
  });

  test('only real-time suites get more workers than there are cores', async () => {
    const pair = { seconds: 10, workers: 2 };
    const waiting = { ...pair, isRealTime: true };
    expect(await startTimes({ a: pair, b: pair, c: waiting, d: waiting })).toEqual({
      a: 0,
      b: 10,
      c: 20,
      d: 20,
    });
  });

  test('the estimate adds up the phases, and more cores do not shorten a suite', () => {
    const pair = { seconds: 10, workers: 2 };
    const suites = [pair, pair, { seconds: 50, isRealTime: true }, { ...pair, isRealTime: true }];
    expect([2, 16].map((cores) => estimateSeconds(suites, cores))).toEqual([70, 60]);
  });

  test('the estimate overlaps only suites that fit side by side', () => {
    const single = { seconds: 10, isRealTime: true };
    expect(estimateSeconds(Array(6).fill(single), 2)).toBe(20);
    expect(estimateSeconds(Array(6).fill({ ...single, workers: 2 }), 2)).toBe(60);
  });

  test('extra schedules extend only the limits of randomized suites', () => {
    onTestFinished(() => void vi.unstubAllEnvs());
    const limits = (schedules: string) => {
      vi.stubEnv('DOYEN_SCHEDULES', schedules);
      return [true, false].map((isRandomized) => limitMs({ seconds: 100, isRandomized }));
    };
    const [usual = 0] = limits('1');
    expect(limits('8')).toEqual([expect.toSatisfy((ms) => ms > 6 * usual), usual]);
    expect(() => limits('many')).toThrow(/DOYEN_SCHEDULES must be a number/);
  });
});
