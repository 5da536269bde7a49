import { describe, expect, it } from 'vitest';
import { buildReplicated } from './schedules/build.ts';
import { findCounterexample, MUTANTS } from './schedules/mutants.ts';

const build = await buildReplicated();

describe('the checker catches a mutant', { timeout: 600_000 }, () => {
  it.each(MUTANTS.map((mutant) => [mutant.name, mutant] as const))('%s', async (_name, mutant) => {
    expect(await findCounterexample(mutant, build)).not.toBeNull();
  });
});
