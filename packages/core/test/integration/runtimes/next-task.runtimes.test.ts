import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { startWorkerd } from '../../../../../test-support/programs/workerd.mjs';

const contents = `
import { nextTask } from '../../../src/platform/next-task.ts';

export default {
  async fetch() {
    let hasTimerFired = false;
    setTimeout(() => { hasTimerFired = true; }, 1);
    for (let count = 0; count < 1000 && !hasTimerFired; count += 1) await new Promise(nextTask);
    return Response.json({ hasTimerFired });
  },
};`;

it('a chain of nextTask() calls does not starve timers in workerd', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'doyen-next-task-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const source = { stdin: { contents, resolveDir: import.meta.dirname } };
  const workerd = await startWorkerd({ folder, source, objects: {} });
  onTestFinished(workerd.kill);
  const response = await fetch(`http://127.0.0.1:${workerd.port}/`);
  expect(await response.json()).toEqual({ hasTimerFired: true });
});
