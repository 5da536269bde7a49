import { fileURLToPath } from 'node:url';
import { afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { TestBrowser, TestTab } from '../../../../../../test-support/browsers/browser.ts';
import * as chromium from '../../../../../../test-support/browsers/chromium.ts';
import * as firefox from '../../../../../../test-support/browsers/firefox.ts';
import type { Tab } from '../../../../../../test-support/browsers/lifecycle-chromium.ts';
import * as webkit from '../../../../../../test-support/browsers/webkit.ts';
import { bundleApp, Site } from '../../../../../../test-support/site.ts';
import type { WorkerPage } from './page.ts';

declare const page: WorkerPage;

const EVENTUALLY = { timeout: 30_000 };
/** Also the factory's deadline, and Chromium takes 2 s to terminate a busy worker. */
const HANG_TIMEOUT_MS = 4000;
const BAD_SCRIPTS: Record<string, [status: number, source: string]> = {
  '/missing.js': [404, ''],
  '/throws.js': [200, 'throw new Error("broken import")'],
  '/rejects.js': [
    200,
    'await new Promise((resolve) => setTimeout(resolve)); throw new Error("broken setup")',
  ],
  '/silent.js': [200, ''],
};

async function serve(record: (event: string | null) => void): Promise<Site> {
  const entryPoints = ['page.ts', 'database.ts'].map((file) =>
    fileURLToPath(new URL(file, import.meta.url)),
  );
  const app = await bundleApp(new URL('page.ts', import.meta.url), {
    esbuild: { entryPoints },
    headers: { '/csp': { 'content-security-policy': "worker-src 'none'" } },
  });
  return Site.listen((request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://localhost');
    const bad = BAD_SCRIPTS[pathname];
    if (bad) response.writeHead(bad[0], { 'content-type': 'text/javascript' }).end(bad[1]);
    else if (pathname === '/record') {
      record(searchParams.get('event'));
      setTimeout(() => response.end(), Number(searchParams.get('ms')));
    } else app(request, response);
  });
}

describe.runIf(process.platform === 'linux').each([
  { name: 'Chromium', launch: chromium.launch, hasFiles: true },
  { name: 'Firefox', launch: firefox.launch, hasFiles: true },
  { name: 'WebKit', launch: webkit.launch, hasFiles: false },
])('inWorker() in $name', ({ name, launch, hasFiles }) => {
  let site: Site;
  let browser: TestBrowser;
  let events: unknown[] = [];
  const size = (bytes: number) => (hasFiles ? bytes : 'no OPFS');
  const append = (tab: TestTab) => tab.evaluate(() => page.db.api.append());
  const loops = () => events.filter((event) => event === 'loop').length;

  /** Opens a tab and waits for the resource, so that the first tab leads. */
  async function open(key: string, hangTimeoutMs: number | '' = ''): Promise<TestTab> {
    const tab = await browser.open(`${site.origin}/?key=${key}&hangTimeoutMs=${hangTimeoutMs}`);
    await expect
      .poll(() => tab.evaluate(() => page.db.getSnapshot().status), EVENTUALLY)
      .toBe('ready');
    return tab;
  }

  beforeAll(async () => {
    browser = await launch();
    return () => browser.close();
  });

  afterEach(async () => {
    await browser.closeTabs();
    await site.close();
  });

  // Each test has its own origin, so that it sees no files or late reports from another.
  beforeEach(async () => {
    events = [];
    site = await serve((event) => events.push(event));
  });

  // In Chromium, examples/database runs this with real SQLite.
  if (name !== 'Chromium') {
    it('H7, H8: an 8 s migration and a 6 s query each run once with default options', async () => {
      const url = `${site.origin}/?key=migration`;
      await browser.open(url);
      await browser.open(url);
      const caller = await browser.open(url);
      const answer = await caller.evaluate(async () => {
        const [, behind] = await Promise.all([page.db.api.query(6000), page.db.api.echo('behind')]);
        return behind;
      });
      expect(answer).toBe('behind');
      expect(events).toEqual(['open', 'query']);
    });
  }

  it('forwards errors, streams, cancellation, scopes, publish() and fail()', async () => {
    await open('calls');
    const caller = await open('calls');
    const errors = await caller.evaluate(() => {
      const { api } = page.db;
      return Promise.all([api.throw(), api.uncloneable(), Object(api).typo()].map(page.settle));
    });
    expect(errors).toMatchObject([
      { name: 'RangeError', code: 'SQLITE_TOOBIG', message: 'too large' },
      { name: 'TypeError', message: expect.stringMatching(/db\.uncloneable\(\).*callback/) },
      { code: 'method-not-found' },
    ]);

    const streams = await caller.evaluate(() =>
      Promise.all([page.read(page.db.api.count(40)), page.read(page.db.api.count(9999), 2)]),
    );
    expect(streams).toMatchObject([
      { items: Array.from({ length: 40 }, (_, index) => index + 1), error: { message: 'no more' } },
      { items: [1, 2] },
    ]);

    const scopeIds = await caller.evaluate(async () => {
      const { api } = page.db;
      const controller = new AbortController();
      void page.settle(api.wait(undefined, { signal: controller.signal }));
      const ids = await page.withLeader(api, (pinned) =>
        Promise.all([pinned.scopeId(), pinned.scopeId(), api.scopeId()]),
      );
      controller.abort();
      return ids;
    });
    expect(scopeIds).toEqual([expect.any(String), scopeIds[0], null]);
    await expect
      .poll(() => [...events].sort(), EVENTUALLY)
      .toEqual(['aborted', 'counted-40', 'counted-9999', 'open', 'released']);

    await caller.evaluate(() => page.db.api.publish(7));
    expect(await caller.evaluate(() => page.db.getSnapshot().value)).toBe(7);
    await caller.evaluate(() => page.settle(page.db.api.fail()));
    expect(await caller.evaluate(() => page.db.api.previous())).toBe(7);
  });

  it('L7: an eventStream() delivers a burst, and unsubscribes when it ends', async () => {
    await open('burst');
    const caller = await open('burst');
    const seen = await caller.evaluate(async () => {
      const { items, error } = await page.read(page.db.api.burst(30_000));
      await page.read(page.db.api.burst(1e9), 2);
      return { count: items.length, isInOrder: items.every((item, at) => item === at + 1), error };
    });
    expect(seen).toMatchObject({ count: 30_000, isInOrder: true, error: { name: 'TypeError' } });
    await expect
      .poll(() => events, EVENTUALLY)
      .toEqual(['open', 'unsubscribed-30000', 'unsubscribed-1000000000']);
  });

  it('H10: fail() sends what it can of an error that cannot be cloned', async () => {
    const tab = await open('response');
    await tab.evaluate(() => page.settle(page.db.api.failWithResponse()));
    const status = () => tab.evaluate(() => Object(page.db.getSnapshot().error?.cause).status);
    await expect.poll(status, EVENTUALLY).toBe(401);
  });

  const faults: Record<string, (leader: TestTab) => Promise<void>> = {
    closed: (leader) => leader.close(),
    // A crash ends WebKit's driver session, and only Chromium can freeze a tab.
    ...(name !== 'WebKit' && { crashed: (leader) => leader.kill() }),
    ...(name === 'Chromium' && { frozen: (leader) => (leader as Tab).freeze() }),
  };

  it.each(Object.entries(faults))('H9: a %s leader releases its files', async (key, inject) => {
    const leader = await open(key);
    const next = await open(key);
    expect(await append(next)).toBe(size(1));
    await leader.evaluate(() => void page.settle(page.db.api.spin()));
    await expect.poll(loops, EVENTUALLY).toBe(1);
    await inject(leader);
    await next.evaluate(() => page.db.api.previous());
    expect(await append(next)).toBe(size(2));
    expect(events).toEqual(['open', 'loop', 'open']);
  });

  it('H9: a hung leader releases its files, and can call again when it recovers', async () => {
    const leader = await open('hung');
    const next = await open('hung');
    expect(await append(next)).toBe(size(1));
    await next.evaluate(() => void page.callDuringHang());
    // WebKit's workers need their page to hear of a successor, which therefore waits longer.
    await leader.evaluate((ms) => page.hang(ms), name === 'WebKit' ? 13_000 : 9000);
    expect(await next.evaluate(() => page.callDuringHang())).toEqual({
      size: size(2),
      isStillHung: true,
    });
    expect(await append(leader)).toBe(size(3));
    expect(events).toEqual(['open', 'open']);
  });

  it('H7: an endless loop rejects with hung, is not retried, and spares queued calls', async () => {
    await open('loop', HANG_TIMEOUT_MS);
    const caller = await open('loop', HANG_TIMEOUT_MS);
    const outcomes = await caller.evaluate(() => {
      const { api } = page.db;
      return Promise.all([api.append(), api.loop(), api.append(), api.append()].map(page.settle));
    });
    expect(outcomes).toMatchObject([size(1), { code: 'hung' }, size(2), size(3)]);
    expect(loops()).toBe(1);
  });

  it('reports a script that is missing, throws or is forbidden, while other names work', async () => {
    const tab = await browser.open(site.origin);
    const strict = await browser.open(`${site.origin}/csp`);
    const tryScript = (url: string) => page.tryScript(url);
    expect(await tab.evaluate(tryScript, '/missing.js')).toMatchObject(failure('Check its URL'));
    expect(await tab.evaluate(tryScript, '/throws.js')).toMatchObject(failure('broken import'));
    // WebKit does not report an error that follows a top-level await to the page.
    if (name !== 'WebKit')
      expect(await tab.evaluate(tryScript, '/rejects.js')).toMatchObject(failure('broken setup'));
    expect(await strict.evaluate(tryScript, '/database.js')).toMatchObject(failure('worker-src'));
    expect(await strict.evaluate(() => page.plain.api.ping())).toBe('pong');
  });

  // The remaining cases are slow, and do not depend on the browser.
  if (name !== 'Chromium') return;

  it('H9: waits for the files of a suspended leader instead of failing', async () => {
    const leader = (await open('suspended')) as Tab;
    const next = await open('suspended');
    await leader.stop();
    await expect.poll(() => events, EVENTUALLY).toEqual(['open', 'open']);
    const early = await next.evaluate(() => page.settle(page.db.api.echo(1, { timeoutMs: 500 })));
    expect(early).toMatchObject({ code: 'timeout' });
    leader.resume();
    expect(await append(next)).toBe(1);
    expect(events).toEqual(['open', 'open']);
  });

  it('reports a script that never calls expose()', async () => {
    const tab = await browser.open(site.origin);
    expect(await tab.evaluate(() => page.tryScript('/silent.js', 500))).toMatchObject(
      failure('did not call expose()'),
    );
  });

  it('H7: blames a looping stream, and does not resume it', async () => {
    const tab = await open('stream', HANG_TIMEOUT_MS);
    const outcome = await tab.evaluate(() =>
      page.read(page.db.api.loopInStream(undefined, { resume: () => undefined }), 2),
    );
    expect(outcome).toMatchObject({ items: [1], error: { code: 'hung' } });
  });

  it('H7: blames a call that loops after an await, not the call that follows it', async () => {
    const tab = await open('later', HANG_TIMEOUT_MS);
    const outcomes = await tab.evaluate(async () => {
      const { api, subscribe } = page.db;
      const culprit = page.settle(api.loopLater());
      await new Promise((resolve) => subscribe(({ value }) => value && resolve(value)));
      return Promise.all([culprit, page.settle(api.previous())]);
    });
    expect(outcomes).toMatchObject([{ code: 'hung' }, 1]);
    expect(loops()).toBe(1);
  });
});

function failure(advice: string): object {
  return {
    call: { code: 'worker-failed', message: expect.stringContaining(advice) },
    snapshotCode: 'worker-failed',
  };
}
