import { defineConfig } from '@playwright/test';
import { headlessOptions } from '../test-support/browsers/chromium-options.mjs';

export default defineConfig({
  testDir: 'e2e',
  outputDir: 'test-results',
  globalSetup: './e2e/build.ts',
  // The tabs are CPU-bound, so parallel tests would only slow each other down.
  workers: 1,
  timeout: 90_000,
  // Generous enough for a loaded machine. The tests assert ordering, not timing.
  expect: { timeout: 30_000 },
  // For `npm test`. The line reporter names each test as it starts, which identifies one that
  // hangs.
  reporter: process.env['PLAYWRIGHT_JSON_OUTPUT_NAME'] ? [['line'], ['json']] : [['list']],
  // Without a GPU, every pixel and frame costs CPU time.
  use: {
    launchOptions: headlessOptions(),
    viewport: { width: 1280, height: 360 },
    contextOptions: { reducedMotion: 'reduce' },
  },
});
