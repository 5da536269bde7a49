import { test } from '@playwright/test';

test('never ends in Playwright', () => {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
});
