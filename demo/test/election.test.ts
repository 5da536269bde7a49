import { expect, onTestFinished, test, vi } from 'vitest';
import { Log } from '../src/election/log.ts';
import { Timeline } from '../src/election/timeline.ts';

test('the log stays bounded while two leaders take turns, and still counts every write', () => {
  const log = new Log({ hasFence: false });
  for (let round = 0; round < 1000; round += 1) {
    log.append({ member: 'Bob', epoch: 2 });
    log.append({ member: 'Ada', epoch: 1 });
  }

  expect(log.rows).toHaveLength(160);
  expect(log.totals).toEqual({ written: 1000, stale: 1000, rejected: 0 });
});

test('the timeline forgets what has scrolled away, but not a job that is still running', () => {
  const now = vi.spyOn(performance, 'now').mockReturnValue(0);
  onTestFinished(() => now.mockRestore());
  const timeline = new Timeline();
  timeline.begin({ member: 'Ada', kind: 'job', epoch: 1 });

  for (let epoch = 2; epoch <= 100; epoch += 1) {
    now.mockReturnValue(epoch * 20_000);
    timeline.begin({ member: 'Bob', kind: 'job', epoch });
  }
  expect(timeline.spans.map(({ epoch }) => epoch)).toEqual([1, 98, 99, 100]);
});
