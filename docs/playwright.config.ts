import { defineConfig } from '@playwright/test';
import demo from '../demo/playwright.config.ts';

// The site is served under a base path, so specs use relative URLs, as in `page.goto('./')`.
export default defineConfig(demo, {
  globalSetup: './e2e/setup.ts',
  // The static host plays these stories of the demo again. See test-support/repeats.ts.
  ...(process.env['DOYEN_REPEATS'] === '0' && { grepInvert: /@repeat/ }),
  use: { baseURL: process.env['DOCS_URL'], viewport: { width: 1280, height: 800 } },
});
