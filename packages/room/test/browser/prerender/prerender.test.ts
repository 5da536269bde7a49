import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { withResolvers } from '@doyen/core/internal';
import { expect, it, onTestFinished } from 'vitest';
import { chromiumOptions } from '../../../../../test-support/browsers/chromium-options.mjs';
import { ProcessGroup } from '../../../../../test-support/browsers/process-group.ts';
import { bundleApp, Site } from '../../../../../test-support/site.ts';

const WAYS = ['mesh', 'room', 'tabs', 'withoutLocks'];
const WITHIN = { timeout: 50_000 };
const APP = '<!doctype html><script type="module" src="/page.js"></script>';
const LOBBY = `<!doctype html><p>Lobby</p>
  <script type="speculationrules">{ "prerender": [{ "urls": ["/app"] }] }</script>
  <script>fetch('/click').then(() => location.assign('/app'))</script>`;

it('B10: a prerendered page joins once it is shown, but rejects without waiting', async () => {
  const reports: unknown[] = [];
  const click = withResolvers<void>();
  const app = await bundleApp(new URL('page.ts', import.meta.url), {
    html: (path) => (path === '/app' ? APP : LOBBY),
    onPost: (report) => reports.push(report),
  });
  const site = await Site.listen(async (request, response) => {
    if (request.url === '/click') await click.promise;
    app(request, response);
  });
  onTestFinished(() => site.close());
  site.startSignaling();

  await openWithoutDevTools(site.origin);
  await expect.poll(() => reports.length, WITHIN).toBeGreaterThan(0);
  expect(reports[0]).toEqual({ isPrerendering: true, ...outcomes('waiting') });

  click.resolve();
  await expect.poll(() => reports.length, WITHIN).toBeGreaterThan(1);
  expect(reports[1]).toEqual({ isPrerendering: false, ...outcomes('joined') });
}, 120_000);

/** Playwright does not support prerendering, so the page reports over HTTP instead. */
async function openWithoutDevTools(url: string): Promise<void> {
  const profile = await mkdtemp(join(tmpdir(), 'doyen-prerender-'));
  const { executablePath, args } = chromiumOptions('--headless', `--user-data-dir=${profile}`);
  // Chromium would otherwise refuse to prerender on a machine that is short of memory.
  const flags = args.map((flag) =>
    flag.replace('--disable-features=', '$&Prerender2MemoryControls,'),
  );
  const browser = new ProcessGroup(executablePath, [...flags, url]);

  onTestFinished(async () => {
    await browser.kill();
    await rm(profile, { recursive: true, force: true, maxRetries: 5 });
  });
}

function outcomes(ofValidCalls: string): object {
  const entries = WAYS.flatMap((name) => [
    [name, ofValidCalls],
    [`${name} aborted`, 'aborted'],
    [`${name} aborted later`, 'aborted'],
    [`${name} invalid`, expect.stringContaining('meta')],
  ]);
  return {
    ...Object.fromEntries(entries),
    tabKey: ofValidCalls,
    presence: expect.stringContaining('presence'),
  };
}
