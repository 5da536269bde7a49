// Runs the recipe while one user's tab stays open and leads, and the next user logs in beside it.
import { chromium, type Page } from 'playwright-core';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { chromiumOptions } from '../../../test-support/browsers/chromium-options.mjs';
import { Deployment } from '../../test/deployment.ts';
import { LoginServer } from '../server.ts';

const LOGGED_OUT = 'The user has to log in again.';
const SCRIPT = `
  import { currentUser, fetchWithLogin } from '../token-refresh/login.ts';
  const user = currentUser();
  globalThis.ask = () =>
    fetchWithLogin(user, '/api/data').then((response) => response.text(), (error) => error.message);
  onpageshow = ({ persisted }) => persisted && ask().then((answer) => (localStorage.restored = answer));`;

const browser = await chromium.launch({
  ...chromiumOptions(),
  ignoreDefaultArgs: ['--disable-back-forward-cache'],
});
afterAll(() => browser.close());

async function deploy() {
  const server = new LoginServer({ lifeMs: Infinity });
  /** The statuses with which the next requests fail. */
  const failures: number[] = [];
  const site = await Deployment.open({
    html: '',
    script: SCRIPT,
    createBackend: () => ({
      handle(request, response) {
        const status = failures.shift();
        if (status) response.writeHead(status).end();
        else server.handle(request, response);
      },
    }),
  });
  onTestFinished(() => site.close());
  const context = await browser.newContext({ baseURL: site.url });
  onTestFinished(() => context.close());

  const logIn = (user: string) => context.request.post('/api/login', { params: { user } });
  async function open() {
    const page = await context.newPage();
    await page.goto('/');
    return page;
  }
  return { server, failures, logIn, open };
}

const ask = (page: Page) => page.evaluate('ask()');

it("neither user gets the other's token, even after the Back button", async () => {
  const { server, logIn, open } = await deploy();
  await logIn('ada');
  const [ada, reused] = [await open(), await open()];
  for (const page of [ada, reused]) expect(await ask(page)).toContain('Hello, ada');

  await logIn('auth0|bob');
  await reused.goto('/welcome');
  const bob = await open();
  for (const page of [reused, bob]) expect(await ask(page)).toContain('Hello, auth0|bob');

  // Playwright cannot drive a page from the back/forward cache, so that page asks by itself.
  await reused.evaluate('setTimeout(() => history.back())');
  await bob.waitForFunction('localStorage.restored', undefined, { polling: 50 });
  for (const page of [bob, await open()]) expect(await ask(page)).toContain('Hello, auth0|bob');

  server.expire();
  const answers = await Promise.all([ask(ada), ask(bob)]);
  expect(answers).toEqual([LOGGED_OUT, expect.stringContaining('Hello, auth0|bob')]);
  expect(server).toMatchObject({ refreshes: 3, thefts: 0 });

  await logIn('ada');
  expect(await ask(ada)).toContain('Hello, ada');
});

it('only a 401 says that the user has to log in again', async () => {
  const { failures, logIn, open } = await deploy();
  await logIn('ada');
  const page = await open();

  failures.push(503, 401);
  expect(await ask(page)).toBe('/api/refresh responded with 503');
  expect(await ask(page)).toBe(LOGGED_OUT);
  expect(await ask(page)).toContain('Hello, ada');
});
