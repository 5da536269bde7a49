// Runs the recipe with oidc-client-ts, changed as the guide says, against single-use tokens.
import { readFileSync } from 'node:fs';
import type { RequestListener } from 'node:http';
import { text } from 'node:stream/consumers';
import { chromium, type Page } from 'playwright-core';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { headlessOptions } from '../../../test-support/browsers/chromium-options.mjs';
import { readSnippet } from '../../../test-support/snippet.mjs';
import { PATIENTLY, Tabs } from '../../common/tabs.ts';
import { Deployment } from '../../test/deployment.ts';

const SNIPPET = readSnippet('docs/guide/token-refresh.md', 'UserManager');
const RECIPE = readFileSync(new URL('../login.ts', import.meta.url), 'utf8').replace(
  /export function currentUser.*\.access;\n}/s,
  '',
);

const browser = await chromium.launch(headlessOptions());
afterAll(() => browser.close());

/** Opens two tabs that start with the same refresh token, as a tab and its duplicate do. */
async function openTabs(snippet: string, handle: RequestListener) {
  const script = `
    import { User } from 'oidc-client-ts';
    import { showStatus } from '../common/page.ts';
    const metadata = { token_endpoint: '/api/token' };
    const settings = { authority: location.origin, client_id: 'app', metadata };
    ${snippet}${RECIPE}
    await users.storeUser(new User({ refresh_token: '0', profile: { sub: 'ada' } }));
    Object.assign(globalThis, { login, users, User });
    login(await currentUser()).subscribe(showStatus);`;
  const server = await Deployment.open({
    html: '<p id="status"></p>',
    script: script.replaceAll("'oidc-client-ts'", "'../../docs/node_modules/oidc-client-ts'"),
    createBackend: () => ({ handle }),
  });
  onTestFinished(() => server.close());
  const tabs = await Tabs.inside(browser, server.url);
  onTestFinished(() => tabs.close());
  const [first, second] = (await tabs.open(2)) as [Page, Page];
  const isFirstLeader = await first.isVisible('[data-leader=true]');
  return isFirstLeader ? { leader: first, follower: second } : { leader: second, follower: first };
}

function rotateTokens(): RequestListener {
  let current = 0;
  return async (request, response) => {
    const isValid = new URLSearchParams(await text(request)).get('refresh_token') === `${current}`;
    if (isValid) current += 1;
    const tokens = { access_token: `access ${current}`, refresh_token: `${current}` };
    response.writeHead(isValid ? 200 : 400, { 'content-type': 'application/json' });
    response.end(JSON.stringify(isValid ? tokens : { error: 'invalid_grant' }));
  };
}

const renew = (page: Page, refused: string, user = 'ada') =>
  page.evaluate(
    `login('${user}').api.renew('${refused}').catch((error) => error.name === 'SignedOutError' ? error.name : error.message)`,
  );

it('the next leader refreshes with the newest token', async () => {
  const { leader, follower } = await openTabs(SNIPPET, rotateTokens());
  expect(await renew(follower, '')).toBe('access 1');
  // A write to localStorage reaches other tabs asynchronously.
  const stored = () => follower.evaluate('JSON.stringify(localStorage)');
  await expect.poll(stored, PATIENTLY).toContain('access 1');
  await leader.close();
  expect(await renew(follower, 'access 1')).toBe('access 2');
});

it("with the library's default storage, it reuses a spent token", async () => {
  const { leader, follower } = await openTabs(SNIPPET.replace(/userStore.*/, ''), rotateTokens());
  expect(await renew(follower, '')).toBe('access 1');
  await leader.close();
  expect(await renew(follower, 'access 1')).toBe('invalid_grant');
});

it("the previous user's leader does not spend the next user's refresh token", async () => {
  const { leader, follower } = await openTabs(SNIPPET, rotateTokens());
  expect(await renew(leader, '')).toBe('access 1');

  await leader.evaluate(
    "users.storeUser(new User({ refresh_token: '1', profile: { sub: 'bob' } }))",
  );
  expect(await renew(follower, 'access 1')).toBe('SignedOutError');
  expect(await renew(leader, '', 'bob')).toBe('access 2');
});

it('a refresh that is never answered times out', async () => {
  const { follower } = await openTabs(SNIPPET.replaceAll(': 10', ': 0.1'), () => undefined);
  expect(await renew(follower, '')).toBe('Network timed out');
});
