import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ChromiumFixture } from '../../../../../../test-support/browsers/chromium-fixture.ts';
import type { Site } from '../../../../../../test-support/site.ts';
import { transportContract } from '../../../../src/testing/index.ts';
import type { TestPage } from './app/main.ts';
import { serveApp } from './serve-app.ts';

declare const page: TestPage;

describe('tabs transport in Chromium', () => {
  let site: Site;
  let chromium: ChromiumFixture;
  let tab: Page;

  beforeAll(async () => {
    site = await serveApp();
    chromium = await ChromiumFixture.launch(site.origin);
    tab = await chromium.open();
  });

  afterAll(async () => {
    await chromium.close();
    await site.close();
  });

  // Tests are registered here and run in the page.
  transportContract({
    suite: {
      describe,
      it: (title, _body, timeoutMs) => {
        const run = async () => {
          await tab.evaluate((name) => {
            const test = page.contract.get(name);
            if (!test) throw new Error(`The page has no test "${name}".`);
            return test();
          }, title);
          expect(chromium.pageErrors).toEqual([]);
        };
        it(title, run, timeoutMs);
      },
    },
    setup: () => {
      throw new Error('these tests run in a page');
    },
    capabilities: { maxBytes: 16 * 1024 * 1024 },
  });
});
