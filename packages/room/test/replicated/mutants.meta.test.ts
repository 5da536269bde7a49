import { describe, expect, it } from 'vitest';
import {
  reportSeed,
  SEARCHED_SEEDS,
  searchOrder,
} from '../../../../test-support/fault-schedules/mutant-seeds.ts';
import { TIMEOUT_MS } from '../../../core/test/integration/failures.ts';
import { buildReplicated } from './schedules/build.ts';
import { findCounterexample, MUTANTS } from './schedules/mutants.ts';

const build = await buildReplicated();

describe('the checker catches a mutant', { timeout: TIMEOUT_MS }, () => {
  it.each(MUTANTS.map((mutant) => [mutant.name, mutant] as const))('%s', async (name, mutant) => {
    const found = await findCounterexample(mutant, build, searchOrder(mutant.seed));
    if (!found)
      expect.fail(`The mutant survived ${SEARCHED_SEEDS} schedules of ${mutant.profile}.`);
    reportSeed(name, { recorded: mutant.seed, found: found.seed });
  });
});
