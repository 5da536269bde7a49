import { buffer } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';
import { type Browser, chromium } from 'playwright-core';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { EVENTUALLY } from '../../../../../test-support/browsers/chromium-fixture.ts';
import { headlessOptions } from '../../../../../test-support/browsers/chromium-options.mjs';
import { buildApp } from '../../../../../test-support/guide-app.ts';
import { Site } from '../../../../../test-support/site.ts';
import { createSecret } from '../../../src/index.ts';
import { guide } from './guide.ts';

const sentry = (traceLifecycle: string) => `
  const sentryOptions = {
    dsn: 'http://key@' + location.host + '/ingest/1',
    integrations: [Sentry.browserTracingIntegration({ idleTimeout: 100 })],
    tracesSampleRate: 1,
    traceLifecycle: '${traceLifecycle}',
  };
  ${guide('Sentry.init')}
  window.report = Sentry.captureException;`;

// PostHog ignores automated browsers by default.
const POSTHOG = `
  const posthogKey = 'key';
  ${guide('posthog.init').replace(
    'posthogKey, {',
    "$& api_host: location.origin + '/ingest', opt_out_useragent_filter: true,",
  )}
  window.report = (error) => {
    posthog.identify('ada');
    posthog.captureException(error);
  };`;

const CLIENTS = [
  {
    name: 'Sentry with transactions',
    code: sentry('static'),
    sends: ['"breadcrumbs"', '"frames"', '"type":"transaction"'],
  },
  {
    name: 'Sentry with streamed spans',
    code: sentry('stream'),
    sends: ['"breadcrumbs"', '"frames"', '"type":"span"'],
  },
  {
    name: 'PostHog',
    code: POSTHOG,
    sends: ['"$pageview"', '"$autocapture"', '"$identify"', '"frames"', '/flags/'],
  },
];

/** Puts the link in a clicked element, breadcrumbs, a message and a stack frame. */
const PAGE = `<a>Invite</a><script>
  const link = document.querySelector('a');
  link.href = location.href;
  link.onclick = (event) => {
    event.preventDefault();
    history.pushState(null, '', '/seats' + location.hash);
    const escaped = encodeURIComponent(location.href);
    console.log(escaped);
    const variants = [
      location.href,
      location.hash.slice(0, -2),
      location.hash.replace('#', '#view=2&'),
      encodeURIComponent(escaped),
    ];
    const error = new Error('Failed on ' + variants.join(' '));
    error.stack += '\\n    at inline (' + location.href + ':1:1)';
    report(error);
  };
</script>`;

let browser: Browser;
beforeAll(async () => {
  const onlyLoopback = '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1';
  browser = await chromium.launch(headlessOptions(onlyLoopback));
  return () => browser.close();
});

test.each(CLIENTS)(
  '$name uploads the secret, except with the guide’s filter',
  async ({ code, sends }) => {
    const secret = createSecret();
    const unfiltered = code.replace(/^.*(hideSecrets\(|disable_capture_url_hashes).*$/gm, '');
    const [control, filtered] = await Promise.all([
      collectUploads({ code: unfiltered, secret, sends }),
      collectUploads({ code, secret, sends }),
    ]);

    // The end of a truncated secret is easy to guess.
    const leak = new RegExp(`.{0,80}${secret.slice(0, 20)}`, 'g');
    expect(control.match(leak)).not.toBeNull();
    expect(filtered.match(leak)).toBeNull();
  },
);

/** Uses the page until the client has uploaded all of `sends`, and returns its requests as text. */
async function collectUploads(options: { code: string; secret: string; sends: string[] }) {
  const files = { 'main.tsx': options.code, 'hide-secrets.ts': guide('// hide-secrets.ts') };
  const app = await buildApp(files, PAGE);
  let uploads = '';
  const site = await Site.listen(async (request, response) => {
    if (!request.url?.startsWith('/ingest')) return app(request, response);

    // The page can close in the middle of a request.
    const body = await buffer(request).then(decode, () => '');
    uploads += `${request.url} ${request.rawHeaders} ${body}\n`;
    response.writeHead(200, { 'content-type': 'application/json' });
    response.end('{"supportedCompression":["gzip-js"],"autocapture_opt_out":false}');
  });
  onTestFinished(() => site.close());

  // PostHog captures clicks only once it has its configuration, which precedes its first upload.
  const page = await browser.newPage();
  await page.goto(`${site.origin}/#room=${options.secret}`);
  await expect.poll(() => /\/(envelope|flags)\//.test(uploads), EVENTUALLY).toBe(true);
  await page.click('a');
  const missing = () => options.sends.filter((text) => !uploads.includes(text));
  await expect.poll(missing, EVENTUALLY).toEqual([]);
  await page.close();
  return uploads;
}

/** A search of PostHog's gzip or Base64 would miss the secret. */
function decode(body: Buffer): string {
  const text = String(body[0] === 0x1f ? gunzipSync(body) : body);
  return text.startsWith('data=') ? atob(new URLSearchParams(text).get('data') ?? '') : text;
}
