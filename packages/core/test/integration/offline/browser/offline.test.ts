import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { DiskProfiles } from '../../../../../../test-support/browsers/disk-profiles.ts';
import { openSite } from '../../../../../../test-support/site.ts';
import type { Scenario } from './app.ts';

declare const run: typeof import('./app.ts').run;

// Code splitting keeps every `import()` a separate request, as in a production build.
const site = await openSite(new URL('app.ts', import.meta.url), { esbuild: { splitting: true } });
const browser = new DiskProfiles();

afterAll(async () => {
  await browser.close();
  await site.close();
});

async function openPage() {
  const page = await browser.newPage();
  onTestFinished(() => page.close());
  await page.goto(site.origin);
  return page;
}

describe.each<Scenario>([
  { engine: 'tabs', step: 'join' },
  { engine: 'tabs', step: 'service' },
  { engine: 'mesh', step: 'join' },
  { engine: 'mesh', step: 'service' },
])('$step with options on the $engine engine', (scenario) => {
  test('works offline', async () => {
    const page = await openPage();
    await page.context().setOffline(true);
    expect(await page.evaluate((given) => run(given), scenario)).toBe('leader');
  });

  test('works in a service worker', async () => {
    const page = await openPage();
    const started = page.context().waitForEvent('serviceworker');
    await page.evaluate(async () => {
      await navigator.serviceWorker.register('/app.js', { type: 'module' });
      await navigator.serviceWorker.ready;
    });
    const worker = await started;
    expect(await worker.evaluate((given) => run(given), scenario)).toBe('leader');
  });
});
