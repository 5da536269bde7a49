import { expect, it, onTestFinished } from 'vitest';
import { Deployment } from '../../../test-support/job-manager/deployment.mjs';
import { lastResult, STEPS } from '../job.mjs';

it('J1: the job manager finishes its job through an outage of its store', async () => {
  const deployment = new Deployment({ workerCount: 3, listener: () => undefined });
  onTestFinished(() => deployment.close());
  const { processes } = deployment;
  type Report = (typeof processes.reports)[number];
  const until = (isMet: (report: Report) => boolean) => processes.until(String(isMet), isMet);
  await deployment.start({ isRedis: false, isFenced: true });
  const first = await until(({ type, step }) => type === 'step' && step === 8);

  await processes.kill('store');
  // The manager's turn ends while the store is still down, so its successor cannot open the fence
  // either.
  await until(({ type, leader, epoch }) => type === 'leader' && leader && epoch > first['epoch']);
  await deployment.restartStore();

  const last = await until(({ type, step }) => type === 'stored' && step === STEPS);
  expect(last).toMatchObject({ result: lastResult() });
  const resumed = await until(({ type, epoch }) => type === 'manages' && epoch > first['epoch']);
  expect(resumed['step']).toBeGreaterThanOrEqual(8);
  const steps = processes.reports.filter(({ type }) => type === 'stored').map(({ step }) => step);
  expect(steps).toEqual([...new Set(steps)].sort((a, b) => a - b));
});
