import { defineConfig } from '@playwright/test';
import demo from '../demo/playwright.config.ts';

// The site is served under a base path, so specs use relative URLs, as in `page.goto('./')`.
export default defineConfig(demo, {
  globalSetup: './e2e/setup.ts',
  use: { baseURL: process.env['DOCS_URL'], viewport: { width: 1280, height: 800 } },
});
