// Checks that a recipe recovers if the server never answers its first request. The tests run
// concurrently, because each waits for a real timeout.
import { chromium } from 'playwright-core';
import { afterAll, it } from 'vitest';
import { headlessOptions } from '../../test-support/browsers/chromium-options.mjs';
import { readSnippet } from '../../test-support/snippet.mjs';
import { PATIENTLY } from '../common/tabs.ts';
import { LoginServer } from '../token-refresh/server.ts';
import { Deployment } from './deployment.ts';
import { ENDLESS_RECIPES, withInterceptor } from './feed-recipes.ts';
import { expectShown, RecipeRun } from './recipe-run.ts';

const browser = await chromium.launch(headlessOptions());
afterAll(() => browser.close());

it.concurrent('a token refresh that hangs does not block a later tab', async (test) => {
  const { handle } = new LoginServer({ lifeMs: Infinity });
  let requests = 0;
  const server = await Deployment.open({
    html: '<p id="status"></p><p id="answer"></p><p id="error"></p>',
    script: "import '../token-refresh/main.ts';",
    createBackend: () => ({
      handle(request, response) {
        const isFirstRefresh = request.url === '/refresh' && ++requests === 1;
        if (!isFirstRefresh) handle(request, response);
      },
    }),
  });
  test.onTestFinished(() => server.close());
  const context = await browser.newContext();
  const [first, later] = [await context.newPage(), await context.newPage()];
  await first.goto(server.url);
  await test.expect.poll(() => requests, PATIENTLY).toBeGreaterThan(0);
  await later.goto(server.url);
  for (const page of [first, later])
    await test.expect.poll(() => page.textContent('#answer'), PATIENTLY).toContain('Hello');
});

const REACT_JOB = readSnippet('docs/guide/frameworks.md', 'function KeepAlive');
const JOBS = [
  {
    name: "the README's job",
    // Only the request's timeout has to pass in real time.
    script: readSnippet('README.md', 'leadership.lead(').replace('sleep(30_000)', 'sleep(1000)'),
  },
  {
    name: "the React guide's job",
    script: `${REACT_JOB.replace('/keep-alive', '/api/keep-alive')}
      import { createRoot } from 'react-dom/client';
      createRoot(document.querySelector('main')).render(<KeepAlive />);`,
  },
];

it.concurrent.for(JOBS)('a request that hangs does not stop $name', async ({ script }, test) => {
  let requests = 0;
  const server = await Deployment.open({
    html: '<main></main>',
    script,
    createBackend: () => ({
      handle(_request, response) {
        requests += 1;
        if (requests > 1) response.end();
      },
    }),
  });
  test.onTestFinished(() => server.close());
  await (await browser.newPage()).goto(server.url);
  await test.expect.poll(() => requests, PATIENTLY).toBeGreaterThan(1);
});

it.concurrent.for(ENDLESS_RECIPES)('$name retries a snapshot that hangs', async (recipe, test) => {
  let snapshots = 0;
  const hanging = withInterceptor(recipe, ({ url = '' }, _response, next) => {
    const isFirstSnapshot = /snapshot|orders/.test(url) && ++snapshots === 1;
    if (!isFirstSnapshot) next();
  });
  const run = await RecipeRun.start(hanging, { browser, test });
  run.server.post();

  await expectShown(await run.open(1), run.server);
  test.expect(snapshots).toBe(2);
});
