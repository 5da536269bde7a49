import { describe, expect, it } from 'vitest';
import { problemsOf } from '../../../test-support/job-manager/verdict.mjs';
import { resultOf, STEPS } from '../job.mjs';

const before = { by: 'ada', type: 'step', epoch: 1, step: 8 };
const after = { by: 'bob', type: 'manages', epoch: 2, step: 8 };
const refused = {
  by: 'ada',
  type: 'refused',
  epoch: 1,
  step: 9,
  verdict: 'stale',
  highestEpoch: 2,
};

/** Returns a journal written by ada until the partition, then by bob. */
function written() {
  let result = '';
  return Array.from({ length: STEPS }, (_, index) => {
    const step = index + 1;
    result = resultOf(step, result);
    return { step, result, ...(step <= 8 ? { by: 'ada', epoch: 1 } : { by: 'bob', epoch: 2 }) };
  });
}

function problems(facts: Partial<Parameters<typeof problemsOf>[0]>) {
  return problemsOf({ before, after, journal: written(), reports: [refused], ...facts });
}

// The story only proves something if its checks can fail.
describe('the story’s checks', () => {
  it('pass for a correct run', () => {
    expect(problems({})).toEqual([]);
  });

  it('detect a lost step', () => {
    expect(problems({ journal: written().toSpliced(8, 1) })).toEqual(['step 9 was lost']);
  });

  it('detect a repeated step and out-of-order epochs', () => {
    const journal = written().flatMap((entry) =>
      entry.step === 11 ? [entry, { ...entry, step: 9, by: 'ada', epoch: 1 }] : [entry],
    );
    expect(problems({ journal })).toEqual([
      'step 9 was repeated: bob (epoch 2), ada (epoch 1)',
      'ada (epoch 1) wrote after bob (epoch 2)',
    ]);
  });

  it('detect a wrong final result', () => {
    const journal = written().map((entry) => ({ ...entry, result: 'another' }));
    expect(problems({ journal })).toEqual(['the last result is wrong']);
  });

  it('detect a manager that resumed from the wrong step', () => {
    const problem = 'bob (epoch 2) resumed after step 7 instead of 8';
    expect(problems({ after: { ...after, step: 7 } })).toEqual([problem]);
  });

  it('detect that no write was fenced by a newer epoch', () => {
    const problem = 'no write from ada (epoch 1) was refused';
    expect(problems({ reports: [] })).toEqual([problem]);
    expect(problems({ reports: [{ ...refused, highestEpoch: 1 }] })).toEqual([problem]);
  });
});
