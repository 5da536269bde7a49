import { expect, test } from 'vitest';
import {
  editEngines,
  LONGER_PING_TIMEOUT,
  SKIPPED_EPOCH,
  WRONG_TIMINGS,
} from './scenario-edits.ts';

// The mutants run only with `--extra`, so a refactoring could otherwise break them unnoticed.
test("the edits of the scenarios' mutants still match the source", () => {
  const edits = [LONGER_PING_TIMEOUT, SKIPPED_EPOCH, ...WRONG_TIMINGS.map(([, , edit]) => edit)];
  for (const edit of edits) expect(() => editEngines(edit)).not.toThrow();
});
