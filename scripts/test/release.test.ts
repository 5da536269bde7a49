import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { read } from '../../test-support/source.ts';

interface Job {
  readonly permissions?: unknown;
  readonly steps?: { uses?: string; run?: string; with?: Record<string, unknown> }[];
}

const { jobs, ...workflow } = parse(read('.github/workflows/release.yml'));
const { publish, ...others } = jobs as Record<string, Job>;

test('only the job that publishes has a secret or a credential', () => {
  expect(workflow.permissions).toEqual({ contents: 'read' });
  expect(JSON.stringify([workflow, others])).not.toMatch(/secrets|github\.token|"environment"/);
  for (const job of Object.values(others)) expect(job.permissions).toBeUndefined();
  const steps = Object.values(others).flatMap((job) => job.steps ?? []);
  expect(steps.map(({ run }) => run)).toContain('npm run pack');
  for (const step of steps.filter(({ uses }) => uses?.startsWith('actions/checkout')))
    expect(step.with).toMatchObject({ 'persist-credentials': false });
});

test('the job that publishes runs no code of the project or its dependencies', () => {
  const steps = publish?.steps ?? [];
  expect(steps.flatMap(({ uses }) => uses?.split('@')[0] ?? [])).toEqual([
    'actions/setup-node',
    'actions/download-artifact',
  ]);
  const script = steps
    .map(({ run }) => run)
    .join('\n')
    .replaceAll(/#.*/g, '');
  expect(script.match(/\b(npm|npx|pnpm|node|git|curl|sh|bash|eval|source) \S+/g)).toEqual([
    'npm config',
    'npm view',
    'npm publish',
  ]);
  expect(script).toMatch(/npm publish "\$tarball" --ignore-scripts/);
});
