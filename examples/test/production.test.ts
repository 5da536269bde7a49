// Runs "In production" as printed behind nginx, and identifies each fault from the reports alone.
import { json, text } from 'node:stream/consumers';
import { chromium, type Page } from 'playwright-core';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { createSignalingServer } from '../../packages/signaling/src/node/server.ts';
import { startNginx } from '../../test-support/brokers/nginx.mjs';
import { EVENTUALLY, hang } from '../../test-support/browsers/chromium-fixture.ts';
import { headlessOptions } from '../../test-support/browsers/chromium-options.mjs';
import { buildApp } from '../../test-support/guide-app.ts';
import { freePort } from '../../test-support/programs/free-port.mjs';
import { Site } from '../../test-support/site.ts';
import { readSnippet } from '../../test-support/snippet.mjs';

const GUIDE = readSnippet('docs/guide/production.md', 'sendBeacon');
const PROXY = readSnippet('docs/guide/deployment.md', 'signaling_clients');
const TOKEN = 'token-4f9d2c';
const BUG = 'mail.map is not a function';

/** What the guide leaves to the app. */
const APP = `
  import * as Sentry from '@sentry/browser';
  Sentry.init({ dsn: 'http://key@' + location.host + '/sentry/1' });

  const query = new URLSearchParams(location.search);
  const user = { id: query.get('user') };
  const signaling = 'ws://' + location.host + '/v1';
  const secret = 'none';
  const token = () => (user.id === 'eve' ? 'expired-' : '') + '${TOKEN}';
  const version = Number(query.get('version') ?? 1);
  async function checkMail() {
    if (query.has('bug')) throw new TypeError('${BUG}');
  }`;

interface Report {
  readonly event: string;
  readonly user: string;
  readonly id: string;
  readonly peer: string | null;
  readonly code?: string;
  readonly predecessor?: { id: string; reason: string } | null;
}

// A page's local addresses would otherwise be hidden behind mDNS names.
const browser = await chromium.launch(
  headlessOptions('--disable-features=WebRtcHideLocalIpsWithMdns'),
);
afterAll(() => browser.close());

async function deploy({ code = GUIDE, proxy = PROXY } = {}) {
  // Only the pace of the job changes, and its version comes from the page's URL.
  const main = APP + code.replace('30_000', '500').replace(/^const version.*/m, '');
  const app = await buildApp({ 'main.tsx': main }, '');
  const reports: Report[] = [];
  const signalingLog: object[] = [];
  const sentry: string[] = [];

  const site = await Site.listen(async (request, response) => {
    // A page can close in the middle of a request.
    const ignore = () => undefined;
    if (request.url === '/log') await json(request).then((r) => reports.push(r as Report), ignore);
    else if (request.url?.startsWith('/sentry'))
      await text(request).then((e) => sentry.push(e), ignore);
    else return app(request, response);
    response.end();
  });
  const signalingPort = await freePort();
  const nginx = await startNginx(
    proxy
      .replace('http://127.0.0.1:8787', `http://127.0.0.1:${signalingPort}`)
      .replace('location /v1/', `location / { proxy_pass ${site.origin}; } $&`),
  );
  const origin = `http://127.0.0.1:${nginx.port}`;
  const server = createSignalingServer({
    origins: [origin],
    iceServers: [],
    address: ({ headers }) => headers['x-forwarded-for']?.toString(),
    authorize: ({ token }) => token === TOKEN,
    log: (event) => signalingLog.push(event),
  });
  await server.listen({ port: signalingPort });

  const pages: Page[] = [];
  onTestFinished(async () => {
    await Promise.all(pages.map((page) => page.context().close()));
    await Promise.all([nginx.close(), server.close({ spreadMs: 0 }), site.close()]);
    expect(JSON.stringify([reports, signalingLog, sentry])).not.toContain(TOKEN);
  });

  const find = (user: string, event: string) =>
    reports.findLast((report) => report.user === user && report.event === event);
  return {
    reports,
    signalingLog,
    errors: () => sentry.filter((envelope) => envelope.includes('"exception"')),
    until: async (user: string, event: string) => {
      await expect.poll(() => find(user, event), EVENTUALLY).toBeDefined();
      return find(user, event) as Report;
    },
    /** Opens a page on a device of its own. */
    open: async (user: string, query = '') => {
      const page = await (await browser.newContext()).newPage();
      pages.push(page);
      await page.goto(`${origin}/?user=${user}${query}`);
      return page;
    },
  };
}

type Deployment = Awaited<ReturnType<typeof deploy>>;

/** Returns once the newcomer has a link to everyone. */
async function addFollower({ open }: Deployment, user: string, members: number): Promise<Page> {
  const page = await open(user);
  await page.waitForFunction(
    `globalThis.node?.members.filter((m) => m.link !== 'relayed').length === ${members}`,
  );
  return page;
}

test('J10: a close, a crash and a hang are told apart', async () => {
  const site = await deploy({ code: `${GUIDE}\nObject.assign(globalThis, { node });` });
  const ada = await site.open('ada');
  const first = await site.until('ada', 'ran');
  expect(await site.until('ada', 'leads')).toMatchObject({ predecessor: null });
  expect(site.signalingLog).toContainEqual(expect.objectContaining({ peer: first.peer }));
  const bob = await addFollower(site, 'bob', 2);
  const cy = await addFollower(site, 'cy', 3);
  await addFollower(site, 'di', 4);

  await ada.close();
  const second = await site.until('bob', 'leads');
  expect(second.predecessor).toEqual({ id: first.id, reason: 'leave' });

  const session = await bob.context().newCDPSession(bob);
  void session.send('Page.crash').catch(() => undefined);
  const third = await site.until('cy', 'leads');
  expect(third.predecessor).toEqual({ id: second.id, reason: 'gone' });

  const resume = await hang(cy);
  const fourth = await site.until('di', 'leads');
  expect(fourth.predecessor).toEqual({ id: third.id, reason: 'silent' });
  await resume();
  expect(await site.until('cy', 'fault')).toMatchObject({ code: 'leader-stalled' });
  await site.until('di', 'ran');
  expect(site.errors()).toEqual([]);
});

test('J9, J10: a failing job reaches Sentry once, and a hotfix takes over', async () => {
  const site = await deploy();
  await site.open('ada', '&bug');
  const fault = await site.until('ada', 'fault');
  expect(fault).toMatchObject({ code: 'work-failed', message: expect.stringContaining(BUG) });

  await site.open('bob');
  const second = await site.until('bob', 'leads');
  expect(second.predecessor).toEqual({ id: fault.id, reason: 'work-failed' });
  expect(site.errors()).toEqual([expect.stringContaining(BUG)]);
  expect(site.reports.filter(({ user }) => user === 'ada').map(({ event }) => event)).toEqual([
    'leads',
    'fault',
  ]);

  await site.open('cy', '&version=2');
  const third = await site.until('cy', 'leads');
  expect(third.predecessor).toEqual({ id: second.id, reason: 'outdated-version' });
  await site.until('cy', 'ran');
});

test("J11: without the guide, a job's and a factory's bugs reach Sentry, and an outage does not", async () => {
  const site = await deploy({
    code: `
      import { shared } from '@doyen/core/shared';
      import { join } from '@doyen/core/tabs';
      shared('socket', ({ fail }) => fail(new Error('closed')))(user.id).subscribe(() => {});
      shared('inbox', () => user.inbox.open())(user.id).subscribe(() => {});
      (await join({ cluster: 'mail' })).leadership.lead(checkMail);`,
  });
  const page = await site.open('ada', '&bug');
  await expect.poll(site.errors, EVENTUALLY).toHaveLength(2);
  await page.waitForTimeout(4000);
  expect(site.errors().filter((error) => error.includes(`"value":"${BUG}`))).toHaveLength(1);
  expect(site.errors().filter((error) => /"value":"[^"]*'open'/.test(error))).toHaveLength(1);
  expect(site.errors()).toHaveLength(2);
});

test('a refused login shows in both logs', async () => {
  const site = await deploy();
  await site.open('eve');
  const codes = () => site.reports.map(({ code }) => code);
  await expect.poll(codes, EVENTUALLY).toContain('access-denied');
  expect(site.signalingLog).toContainEqual(
    expect.objectContaining({ type: 'refused', reason: 'unauthorized' }),
  );
  expect(site.reports.map(({ event }) => event)).not.toContain('ran');
});

test('a proxy without Upgrade shows in both logs', async () => {
  const site = await deploy({ proxy: PROXY.replace(/^.*Upgrade \$http_upgrade.*$/m, '') });
  await site.open('ada');
  const codes = () => site.reports.map(({ code }) => code);
  await expect.poll(codes, EVENTUALLY).toContain('signaling-unreachable');
  expect(site.signalingLog).toContainEqual(
    expect.objectContaining({ type: 'refused', reason: 'no upgrade' }),
  );
});
