import { expect, test } from 'vitest';
import { editReplicated } from './schedules/build.ts';
import { MUTANTS } from './schedules/mutants.ts';
import { WEEK_MUTANTS } from './weeks/mutants.ts';

// The mutants run only with `--extra`, so a refactoring could otherwise break them unnoticed.
test("every mutant's edits still match the source", () => {
  for (const { name, edits } of MUTANTS) expect(() => editReplicated(edits), name).not.toThrow();
  for (const [name, , , edit] of WEEK_MUTANTS)
    expect(() => editReplicated([edit]), name).not.toThrow();
});
