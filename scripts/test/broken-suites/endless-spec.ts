import { test } from '@playwright/test';

test('never ends in Playwright', () => {
  for (;;);
});
