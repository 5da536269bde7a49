import { expect, test } from 'vitest';
import { buildReplicated } from './schedules/build.ts';
import { WEEK_MUTANTS } from './weeks/mutants.ts';
import { runWeek } from './weeks/week.ts';

test.each(WEEK_MUTANTS)(
  'R34: the checker catches a mutant in which %s',
  async (_name, app, violation, edit) => {
    const mutant = await buildReplicated([edit]);
    const found: string[] = [];
    for (let seed = 1; seed <= 10 && !found.some((each) => violation.test(each)); seed += 1)
      found.push(...(await runWeek(mutant, app, seed)).violations);
    expect(found).toContainEqual(expect.stringMatching(violation));
  },
);
