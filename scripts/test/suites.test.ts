import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { command } from '../../test-support/programs/command.mjs';
import { Program } from '../../test-support/programs/program.mjs';
import { tool } from '../../test-support/programs/workspace.mjs';
import { files, root } from '../../test-support/source.ts';
import { suiteOf } from '../runner/patterns.mjs';
import { PACKAGES, parseSelection, plan, select } from '../runner/plan.mjs';
import { limitsOf, schedule } from '../runner/schedule.mjs';
import { SUITES } from '../runner/suites.mjs';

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

test('Vitest and the runner agree on the suite of each file', () => {
  expect(inVitest.filter(({ suite, file }) => suiteOf(file, SUITES)?.name !== suite)).toEqual([]);
});

test.each([
  ['packages/core/test/new.test.ts', 'unit'],
  ['packages/core/test/new.io.test.ts', 'io'],
  ['packages/yjs/test/new.test.ts', 'isolated'],
  ['packages/yjs/test/browser/new.test.ts', 'browser'],
  ['packages/yjs/test/browser/new.sim.test.ts', 'sim'],
  ['packages/core/test/new.mistyped.test.ts', 'unit'],
  ['packages/core/test/new.lint.test.ts', 'unit'],
])('%s belongs to %s', (file, suite) => {
  expect(suiteOf(file, SUITES)?.name).toBe(suite);
});

describe('suite selection', () => {
  const absent = new Program({ name: 'doyen-absent', variable: 'DOYEN_ABSENT' });
  const fast = { name: 'fast', tier: 'quick' } as const;
  const slow = { name: 'slow' };
  const mutants = { name: 'mutants', tier: 'extra' } as const;
  const suites = [fast, slow, { ...fast, name: 'external', programs: [absent] }, mutants];
  const advice = {
    name: 'external',
    reason: expect.stringContaining('apt-get install doyen-absent'),
  };

  test.each([
    [[], ['fast', 'external']],
    [
      ['slow', 'mutants'],
      ['slow', 'mutants'],
    ],
    [['--all'], ['fast', 'slow', 'external']],
    [['--extra'], ['mutants']],
    [
      ['--all', '--extra', '--except=fast', '--except=slow'],
      ['external', 'mutants'],
    ],
  ])('%j selects %j', (args, names) => {
    expect(select(suites, parseSelection(args)).selected.map(({ name }) => name)).toEqual(names);
  });

  test('by default, leaves out a suite that lacks a program', async () => {
    expect(await plan(suites, {})).toEqual({
      runnable: [fast],
      blocked: [],
      unavailable: [advice],
      omitted: [slow, mutants],
    });
  });

  test('a missing program fails only a named suite that needs it', async () => {
    expect(await plan(suites, { names: ['fast', 'slow', 'external'] })).toMatchObject({
      runnable: [fast, slow],
      blocked: [advice],
    });
  });

  test('--all leaves out what this machine cannot run, and says why', async () => {
    expect(await plan(suites, { all: true })).toMatchObject({
      runnable: [fast, slow],
      blocked: [],
      unavailable: [advice],
    });
  });

  test('npm test ends by counting such a suite as skipped, which fails .ci/run', async () => {
    const others = SUITES.filter(({ name }) => name !== 'nat');
    const args = ['scripts/test.mjs', '--all', ...others.map(({ name }) => `--except=${name}`)];
    const env = { PATH: '', DOYEN_COTURN: undefined };
    const options = { cwd: root, env, limitMs: 50_000, quiet: true };
    const { output } = await command(process.execPath, args, options);
    expect(output).toMatch(/^skipped: nat: .*turnserver was not found.*\n.*, 1 skipped\n$/m);
  });

  test.each(['fats', '--except=fats'])('rejects %s and lists the known suites', (arg) => {
    expect(() => select(suites, parseSelection([arg]))).toThrow(/"fats".*fast, slow, external/s);
  });
});

describe('package selection', () => {
  test.each(PACKAGES)('%s runs each of its test files once, and no others', (owner) => {
    const { selected } = select(SUITES, { names: [owner], all: true, extra: true });
    // Vitest runs the files of a project whose paths contain one of the filters.
    const runs = selected.map(({ name, filters = [''] }) =>
      inVitest
        .filter(({ suite, file }) => suite === name && filters.some((part) => file.includes(part)))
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
    { name: 'lint', script: ['lint'] },
    { name: 'fast', folder: 'packages' },
    { name: 'external', folder: '**/browser', programs: [absent] },
    { name: 'other', folder: 'packages/yjs' },
  ];
  const fast = { name: 'fast', filters: ['packages/react/'] };
  const advice = { name: 'external', reason: absent.advice };

  test('omits a suite that lacks a program, with advice', async () => {
    expect(await plan(suites, { names: ['react'] })).toMatchObject({
      runnable: [fast],
      blocked: [],
      unavailable: [advice],
    });
  });

  test('a missing program is a failure if its suite is named', async () => {
    expect((await plan(suites, { names: ['react', 'external'] })).blocked).toEqual([advice]);
  });

  test('limits named suites to the package, except for scripts', () => {
    const { selected } = select(suites, { names: ['react', 'fast', 'lint'] });
    expect(selected).toEqual([suites[0], expect.objectContaining(fast)]);
  });

  test('combines several packages', () => {
    const { selected } = select(suites, { names: ['react', 'room', 'fast'] });
    expect(selected).toMatchObject([{ filters: ['packages/react/', 'packages/room/'] }]);
  });

  test('rejects a suite that has no tests of the package, and lists those that do', () => {
    expect(() => select(suites, { names: ['react', 'other'] })).toThrow(/"other".*fast, external/s);
  });
});

describe('scheduling', () => {
  /** Returns when each suite starts, in virtual seconds, on two cores. */
  async function startTimes(
    suites: Record<string, Parameters<typeof schedule>[0][number] & { seconds: number }>,
  ) {
    vi.useFakeTimers({ now: 0 });
    onTestFinished(() => void vi.useRealTimers());
    const starts: Record<string, number> = {};
    const named = Object.entries(suites).map(([name, suite]) => ({ name, ...suite }));
    const run = ({ name, seconds }: (typeof named)[number]) => {
      starts[name] = Date.now() / 1000;
      return new Promise<void>((resolve) => setTimeout(resolve, seconds * 1000));
    };
    await Promise.all([schedule(named, run, 2), vi.runAllTimersAsync()]);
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

  test('suites start in order, as soon as they fit', async () => {
    expect(
      await startTimes({
        first: { seconds: 20, workers: 2 },
        second: { seconds: 10, workers: 2 },
        alone: { seconds: 7, cores: Infinity },
        waiting: { seconds: 5, workers: 3, cores: 1 },
      }),
    ).toEqual({ first: 0, waiting: 0, second: 20, alone: 30 });
  });

  test('extra schedules extend only the limits of randomized suites', () => {
    onTestFinished(() => void vi.unstubAllEnvs());
    const limits = (schedules: string) => {
      vi.stubEnv('DOYEN_SCHEDULES', schedules);
      return [true, false].map((isRandomized) => limitsOf({ isRandomized }).maxSilenceMs);
    };
    const [usual = 0] = limits('1');
    expect(limits('8')).toEqual([8 * usual, usual]);
    expect(() => limits('many')).toThrow(/DOYEN_SCHEDULES must be a number/);
  });
});
