import { execFileSync } from 'node:child_process';
import { test } from 'vitest';

test('never returns from native code', () => {
  execFileSync(process.execPath, ['-e', 'setTimeout(() => {}, 120_000)']);
});
