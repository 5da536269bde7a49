import { describe, expect, it } from 'vitest';
import { buildReplicated } from './schedules/build.ts';
import { findCounterexample, MUTANTS } from './schedules/mutants.ts';

const build = await buildReplicated();

describe('the checker catches a mutant', () => {
  it.each(MUTANTS.map((mutant) => [mutant.name, mutant] as const))('%s', async (_name, mutant) => {
    const advice = `Seed ${mutant.seed} no longer catches this mutant. To find and record one that does, run: npm run sim:replicated -- --mutants .`;
    expect(await findCounterexample(mutant, build, [mutant.seed]), advice).not.toBeNull();
  });
});
