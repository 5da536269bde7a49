import { describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  reportSeed,
  SEARCHED_SEEDS,
  searchOrder,
} from '../../../../../test-support/fault-schedules/mutant-seeds.ts';
import { TIMEOUT_MS } from '../../integration/failures.ts';
import { MUTANTS } from './mutants.ts';
import { PROFILE_COUNT, runSchedule } from './schedule.ts';

describe('a mutant of a job', { timeout: TIMEOUT_MS }, () => {
  it.each(MUTANTS)('J4: a schedule fails if $when', async (mutant) => {
    onTestFinished(() => void vi.restoreAllMocks());
    const fails = async (seed: number) =>
      (await runSchedule(mutant.mode, seed)).problems.some((each) => mutant.problem.test(each));
    for (const seed of searchOrder(mutant.seed, { step: PROFILE_COUNT })) {
      mutant.apply();
      const isCaught = await fails(seed);
      vi.restoreAllMocks();
      // A schedule that also fails with the rule in place says nothing about the mutant.
      if (isCaught && !(await fails(seed)))
        return reportSeed(mutant.when, { recorded: mutant.seed, found: seed });
    }
    expect.fail(`The mutant survived ${SEARCHED_SEEDS} schedules.`);
  });
});
