// Adds a command to each failure. A plain rerun of a nightly failure would use other seeds, and
// pass.
import path from 'node:path';
import { beforeEach } from 'vitest';
import { BATCH, SCHEDULES } from '../fault-schedules/schedule-count.ts';

beforeEach(({ task, onTestFailed }) => {
  onTestFailed(() => {
    const file = path.relative('.', task.file.filepath);
    const command = `DOYEN_BATCH=${BATCH} DOYEN_SCHEDULES=${SCHEDULES} npx vitest run ${file}`;
    for (const error of task.result?.errors ?? []) error.message += `\nReproduce with: ${command}`;
  });
});
