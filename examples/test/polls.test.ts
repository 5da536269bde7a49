// Chromium holds back a cacheable request for up to 20 s while another for its URL is unanswered.
// A poll that takes over from an abandoned one must not wait for that.
import { chromium, type Page } from 'playwright-core';
import { afterAll, it } from 'vitest';
import { headlessOptions } from '../../test-support/browsers/chromium-options.mjs';
import { readSnippet } from '../../test-support/snippet.mjs';
import { PATIENTLY } from '../common/tabs.ts';
import { Deployment } from './deployment.ts';

const browser = await chromium.launch(headlessOptions());
afterAll(() => browser.close());

/** Each script defines `again()`, which starts a request as the poll's successor would. */
const POLLS = [
  {
    name: 'the shared poll',
    script: `const user = { id: 'ada' }, render = () => {};
      ${readSnippet('docs/guide/shared.md', "shared('mail'")}
      globalThis.again = () => mail(user.id).reopen({ force: true });`,
  },
  {
    name: "the README's job",
    script: `${readSnippet('README.md', 'leadership.lead(')} globalThis.again = checkMail;`,
  },
  {
    name: "the React guide's job",
    script: `${readSnippet('docs/guide/frameworks.md', 'function KeepAlive')}
      globalThis.again = ping;
      ping();`.replace('/keep-alive', '/api/keep-alive'),
  },
];

const recordFailures = (page: Page) => {
  const failures: unknown[] = [];
  page.on('requestfailed', (request) => failures.push(request.failure()));
  return failures;
};

it.for(POLLS)('H16: $name does not wait for an abandoned request', async ({ script }, test) => {
  let requests = 0;
  const server = await Deployment.open({
    html: '',
    script,
    createBackend: () => ({ handle: () => (requests += 1) }),
  });
  test.onTestFinished(() => server.close());
  const page = await browser.newPage();
  test.onTestFinished(() => page.close());
  const timeouts = recordFailures(page);
  await page.goto(server.url);
  await test.expect.poll(() => requests, PATIENTLY).toBe(1);

  await page.evaluate('void again()');

  await test.expect.poll(() => requests + timeouts.length, PATIENTLY).toBeGreaterThan(1);
  test.expect({ requests, timeouts }).toEqual({ requests: 2, timeouts: [] });
});
