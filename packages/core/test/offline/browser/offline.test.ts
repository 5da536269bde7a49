import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { chromium } from 'playwright-core';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { headlessOptions } from '../../../../../scripts/chromium-options.mjs';
import type { Scenario } from './app.ts';

declare const run: typeof import('./app.ts').run;

// Code splitting keeps every `import()` a separate request, as in a production build.
const { outputFiles } = await build({
  entryPoints: [fileURLToPath(new URL('app.ts', import.meta.url))],
  bundle: true,
  splitting: true,
  format: 'esm',
  outdir: 'out',
  write: false,
});
const server = createServer(({ url }, response) => {
  const script = outputFiles.find((file) => url === `/${path.basename(file.path)}`);
  response.writeHead(200, { 'content-type': script ? 'text/javascript' : 'text/html' });
  response.end(script?.text ?? '<script type="module" src="/app.js"></script>');
});
await once(server.listen(0, '127.0.0.1'), 'listening');
const browser = await chromium.launch(headlessOptions());

afterAll(async () => {
  await browser.close();
  server.close();
});

async function openPage() {
  const page = await browser.newPage();
  onTestFinished(() => page.close());
  await page.goto(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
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
