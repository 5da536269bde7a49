import { afterAll, afterEach, beforeAll, expect } from 'vitest';
import { ChromiumFixture } from '../../../../../test-support/browsers/chromium-fixture.ts';
import { openSite } from '../../../../../test-support/site.ts';

/** Serves `page.ts` with signaling to the enclosing suite. An uncaught error fails its test. */
export async function setUpPages(): Promise<ChromiumFixture> {
  const site = await openSite(new URL('page.ts', import.meta.url));
  const browser = await ChromiumFixture.launch(site.origin);

  beforeAll(() => site.startSignaling());
  afterEach(async () => {
    const uncaught = browser.pageErrors.splice(0);
    await browser.closeTabs();
    expect(uncaught).toEqual([]);
  });
  afterAll(() => site.close());

  return browser;
}
