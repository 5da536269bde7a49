import { defineConfig } from '@playwright/test';
import { headlessOptions } from '../scripts/chromium-options.mjs';

export default defineConfig({
  testDir: 'e2e',
  outputDir: 'test-results',
  globalSetup: './e2e/build.ts',
  // Real tabs that compute: two tests at a time would only slow each other down.
  workers: 1,
  timeout: 90_000,
  // Order is asserted and not time: this is how long a loaded machine may take.
  expect: { timeout: 30_000 },
  reporter: process.env['PLAYWRIGHT_JSON_OUTPUT_NAME'] ? [['list'], ['json']] : [['list']],
  // Without a graphics card, each pixel and each frame costs processor time.
  use: {
    launchOptions: headlessOptions(),
    viewport: { width: 1280, height: 360 },
    contextOptions: { reducedMotion: 'reduce' },
  },
});
