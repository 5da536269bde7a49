import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { TestBrowser, TestTab } from '../../../../../../../test-support/browsers/browser.ts';
import * as chromium from '../../../../../../../test-support/browsers/chromium.ts';
import * as firefox from '../../../../../../../test-support/browsers/firefox.ts';
import type { Tab } from '../../../../../../../test-support/browsers/lifecycle-chromium.ts';
import * as webkit from '../../../../../../../test-support/browsers/webkit.ts';
import { repeatIf } from '../../../../../../../test-support/repeats.ts';
import { bundleApp, Site } from '../../../../../../../test-support/site.ts';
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

const app = await bundleApp(new URL('page.ts', import.meta.url), {
  esbuild: {
    entryPoints: ['page.ts', 'database.ts'].map((file) =>
      fileURLToPath(new URL(file, import.meta.url)),
    ),
  },
  headers: { '/csp': { 'content-security-policy': "worker-src 'none'" } },
});

function serve(record: (event: string | null) => void): Promise<Site> {
  return Site.listen((request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://localhost');
    const bad = BAD_SCRIPTS[pathname];
    if (bad) response.writeHead(bad[0], { 'content-type': 'text/javascript' }).end(bad[1]);
    else if (pathname === '/record' || pathname === '/wait') {
      if (pathname === '/record') record(searchParams.get('event'));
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
      { code: 'not-found' },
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

  it(
    'H1: a cleanup function runs before its worker is terminated',
    repeatIf(name !== 'Chromium'),
    async () => {
      const tab = await open('cleanup');
      await tab.evaluate(() => page.db.reopen({ force: true }));
      await expect.poll(() => events, EVENTUALLY).toEqual(['cleaned']);
    },
  );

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
    await leader.evaluate((options) => page.hang(options), {
      // WebKit's workers need their page to hear of a successor, which therefore waits longer.
      ms: name === 'WebKit' ? 13_000 : 9000,
      // Firefox keeps serving a page's workers during a synchronous request, and WebKit ends one
      // after 10 s.
      shouldSpin: name !== 'Chromium',
    });
    expect(await next.evaluate(() => page.callDuringHang())).toEqual({
      size: size(2),
      isStillHung: true,
    });
    expect(await append(leader)).toBe(size(3));
    expect(events).toEqual(['open', 'open']);
  });

  if (hasFiles) {
    it('H9a: opening a file waits for the browser to release it', async () => {
      const tab = await browser.open(`${site.origin}/?key=lingering`);
      expect(await tab.evaluate(() => page.settle(page.db.api.append()))).toBe(1);
      expect(events).toEqual(['open']);
    });

    it(
      "H9a: opening a file that stays locked rejects with the browser's error",
      repeatIf(name !== 'Chromium'),
      async () => {
        const tab = await open('locked');
        const outcome = await tab.evaluate(() => page.settle(page.db.api.openAgain()));
        expect(outcome).toMatchObject({ name: 'NoModificationAllowedError' });
      },
    );
  }

  it(
    'H7: an endless loop rejects with hung, is not retried, and spares queued calls',
    repeatIf(name !== 'Chromium'),
    async () => {
      await open('spinning', HANG_TIMEOUT_MS);
      const caller = await open('spinning', HANG_TIMEOUT_MS);
      const outcomes = await caller.evaluate(() => {
        const { api } = page.db;
        return Promise.all([api.append(), api.loop(), api.append(), api.append()].map(page.settle));
      });
      expect(outcomes).toMatchObject([size(1), { code: 'hung' }, size(2), size(3)]);
      expect(loops()).toBe(1);
    },
  );

  it(
    'H12: large results and items bypass the leader, and keep their order',
    repeatIf(name !== 'Chromium'),
    async () => {
      const leader = await open('rows');
      const caller = await open('rows');
      for (const tab of [caller, leader]) {
        const seen = await tab.evaluate(async () => {
          const { api, getSnapshot } = page.db;
          const order: unknown[] = [];
          page.parcels.intercept = (parcel, deliver) => void setTimeout(() => deliver(parcel), 100);
          await Promise.all([
            api.rows(10_000).then((rows) => order.push(rows.at(-1), getSnapshot().value)),
            api.echo('small').then((value) => order.push(value)),
          ]);
          for (const method of [api.pages, api.livePages])
            for await (const rows of method([3000, 1, 4000, 2])) order.push(rows.length);
          return [...order, await page.settle(api.uncloneableRows())];
        });
        expect(seen).toMatchObject([
          ...[{ id: 9999 }, 10_000, 'small', 3000, 1, 4000, 2, 3000, 1, 4000, 2],
          { name: 'TypeError', message: expect.stringContaining('callback') },
        ]);
        const largest = await leader.evaluate(() => page.traffic.largestFromWorker);
        if (tab === caller) expect(largest).toBeLessThan(4000);
      }
    },
  );

  it('reports a script that is missing, throws or is forbidden, while other names work', async () => {
    const tab = await browser.open(site.origin);
    const strict = await browser.open(`${site.origin}/csp`);
    const tryScript = (url: string) => page.tryScript(url);
    expect(await tab.evaluate(tryScript, '/missing.js')).toMatchObject(
      failure('Check the network, its URL'),
    );
    expect(await tab.evaluate(tryScript, '/throws.js')).toMatchObject(failure('broken import'));
    // WebKit does not report an error that follows a top-level await to the page.
    if (name !== 'WebKit')
      expect(await tab.evaluate(tryScript, '/rejects.js')).toMatchObject(failure('broken setup'));
    expect(await strict.evaluate(tryScript, '/database.js')).toMatchObject(failure('worker-src'));
    expect(await strict.evaluate(() => page.plain.api.ping())).toBe('pong');
  });

  // The remaining cases do not depend on the browser.
  if (name !== 'Chromium') return;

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

  it('H14, H15: events reach every tab, and each new worker is one gap', async () => {
    const leader = await open('events');
    const caller = await open('events');
    const heard = () => expect.poll(() => caller.evaluate(() => page.heard), EVENTUALLY);
    expect(await caller.evaluate(() => page.settle(page.db.api.emitFunction()))).toMatchObject({
      message: expect.stringMatching(/^emit\(\): event\.callback/),
    });
    await caller.evaluate(() => page.db.api.flood({ count: 2, length: 0 }));
    await caller.evaluate(() => page.settle(page.db.api.fail()));
    await heard().toEqual(['1', '2', 'gap', 'hello']);
    expect(await leader.evaluate(() => page.heard)).toEqual(['hello', '1', '2', 'gap', 'hello']);
    await leader.close();
    await heard().toEqual(['1', '2', 'gap', 'hello', 'gap', 'hello']);
  });

  it('H18, H19: a watchdog replaces a silent worker, which is a gap', async () => {
    const tab = await open('silent');
    await expect
      .poll(() => tab.evaluate(() => page.heard), EVENTUALLY)
      .toEqual(['hello', 'gap', 'hello']);
  });

  it('H7a: sends calls in batches, and runs each once and in order', async () => {
    const leader = await open('batches');
    const caller = await open('batches');
    const ticks = await caller.evaluate(() =>
      Promise.all(Array.from({ length: 2000 }, () => page.db.api.tick())),
    );
    expect(ticks).toEqual(Array.from({ length: 2000 }, (_, index) => index + 1));
    expect(await leader.evaluate(() => page.traffic.toWorker)).toBeLessThan(1000);
  });

  it('H7: a hang inside a batch rejects only the blocking call', async () => {
    await open('batch-loop', HANG_TIMEOUT_MS);
    const caller = await open('batch-loop', HANG_TIMEOUT_MS);
    const outcomes = await caller.evaluate(async () => {
      const { tick, loop } = page.db.api;
      await page.warmUp();
      return Promise.all([tick(), tick(), loop(), tick(), tick(), tick()].map(page.settle));
    });
    expect(outcomes).toMatchObject([1, 2, { code: 'hung' }, 3, 4, 5]);
    expect(loops()).toBe(1);
  });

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

  it('H7a: calls behind a slow one in a batch move when the leader closes, unless they were canceled', async () => {
    const leader = await open('batch-close');
    const caller = await open('batch-close');
    const outcomes = caller.evaluate(async () => {
      const { tick, spin } = page.db.api;
      await page.warmUp();
      const calls = [tick(), spin(), tick(), tick(undefined, { timeoutMs: 200 }), tick()];
      return Promise.all(calls.map(page.settle));
    });
    await expect.poll(loops, EVENTUALLY).toBe(1);
    // The lease has to expire, and the page has to see two intervals of silence.
    await new Promise((resolve) => setTimeout(resolve, 1500));
    await leader.close();
    expect(await outcomes).toMatchObject([1, { code: 'interrupted' }, 2, { code: 'timeout' }, 3]);
  });

  it('H7a: the rest of a batch runs after a slow call, or in the next worker after fail()', async () => {
    const tab = await open('batch-rest');
    const outcomes = await tab.evaluate(async () => {
      const { tick, query, fail } = page.db.api;
      await page.warmUp();
      const canceled = { timeoutMs: 300 };
      const slow = await Promise.all(
        [query(1000), tick(undefined, canceled), tick()].map(page.settle),
      );
      await page.warmUp();
      return [...slow.slice(1), ...(await Promise.all([tick(), fail(), tick()].map(page.settle)))];
    });
    expect(outcomes).toMatchObject([{ code: 'timeout' }, 1, 2, { code: 'interrupted' }, 3]);
  });

  it('H12: ignores parcels that are malformed, stale, duplicated or late', async () => {
    await open('forged');
    const caller = await open('forged');
    const lengths = await caller.evaluate(async () => {
      let earlier: object | undefined;
      page.parcels.intercept = (parcel, deliver) => {
        const { epoch, activation, value: _value, ...incomplete } = Object(parcel);
        const forged = { ...parcel, value: [] };
        for (const data of [null, 7, {}, earlier, { ...incomplete, epoch, activation }])
          deliver(data);
        deliver({ ...forged, epoch: epoch - 1 });
        deliver({ ...forged, activation: activation + 1 });
        deliver({ ...forged, parcelId: 'one' });
        deliver(parcel);
        deliver(forged);
        earlier = forged;
      };
      return [(await page.db.api.rows(3000)).length, (await page.db.api.rows(4000)).length];
    });
    expect(lengths).toEqual([3000, 4000]);
  });

  it('H12: a stream that resumes in the same worker ignores its earlier parcels', async () => {
    await open('resumed');
    const tab = await open('resumed');
    const lengths = await tab.evaluate(async () => {
      let earlier: object | undefined;
      page.parcels.intercept = (parcel, deliver) => {
        deliver(earlier);
        deliver(parcel);
        earlier = parcel;
      };
      const stream = page.db.api.overflowAfter(3000, { resume: (rows) => rows.length + 1 });
      return (await page.read(stream, 3)).items.map((rows) => Object(rows).length);
    });
    expect(lengths).toEqual([3000, 3001, 3002]);
  });

  if (name === 'Chromium') {
    it.each(['leader', 'follower'])(
      'H12a: a stream of large items continues after a breakpoint in the %s',
      async (role) => {
        const leader = await open(`paused-${role}`);
        const tab = (role === 'leader' ? leader : await open(`paused-${role}`)) as Tab;
        await tab.evaluate(async () => {
          const stream = page.db.api.slowPages(3000, { resume: (rows) => rows.length + 1 });
          Object.assign(page, { reading: page.read(stream, 3) });
          await page.db.api.echo(0);
        });

        const resume = await tab.stopAtBreakpoint();
        await sleep(2500);
        await resume();
        const outcome = await tab.evaluate(async () => {
          const { items, error } = await Object(page).reading;
          return { error, lengths: items.map((rows: unknown[]) => rows.length) };
        });
        expect(outcome).toEqual({ lengths: [3000, 3001, 3002] });
      },
    );
  }

  it('H12: a lost parcel fails only its own call', async () => {
    const leader = await open('lost');
    const caller = await open('lost');
    const callBoth = () => {
      page.parcels.intercept = () => undefined;
      return Promise.all([page.db.api.rows(3000), page.db.api.tick()].map(page.settle));
    };
    expect(await caller.evaluate(callBoth)).toMatchObject([
      { message: expect.stringContaining("did not arrive from the leader's worker") },
      1,
    ]);
    const outcomes = caller.evaluate(callBoth);
    // The leader has both replies once it has answered a call behind them.
    await expect.poll(() => leader.evaluate(() => page.db.getSnapshot().value), EVENTUALLY).toBe(2);
    await leader.evaluate(() => page.db.api.echo(0));
    await leader.close();
    expect(await outcomes).toMatchObject([{ code: 'interrupted' }, 2]);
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

  it.each([1, 2])(
    'H7: a call that loops after an await spares a busy caller (%i messages later)',
    async (count) => {
      const tab = await open('busy', HANG_TIMEOUT_MS);
      const outcomes = await tab.evaluate(async (count) => {
        const { tick, loopAfterMessages } = page.db.api;
        const outcomes = [page.settle(loopAfterMessages(count))];
        for (let call = 0; call < 4; call += 1) {
          outcomes.push(page.settle(tick()));
          await outcomes.at(-1);
        }
        return Promise.all(outcomes);
      }, count);
      expect(outcomes).toMatchObject([{ code: 'hung' }, 1, 2, 3, 4]);
    },
  );

  it("H7: blames a call that resumes and loops during another call's turn", async () => {
    const tab = await open('wake', HANG_TIMEOUT_MS);
    const outcomes = await tab.evaluate(() =>
      Promise.all([page.db.api.loopOnWake(), page.db.api.wake()].map(page.settle)),
    );
    const suspect = { code: 'hung', message: expect.stringContaining('may be another call') };
    expect(outcomes).toMatchObject([suspect, suspect]);
    expect(loops()).toBe(1);
  });

  it('H15: a flood that the page cannot keep up with is a gap, and its last value arrives', async () => {
    const tab = await open('flood');
    const value = await tab.evaluate(async () => {
      await page.db.api.flood({ count: 100, length: 2 ** 20 });
      return page.db.getSnapshot().value;
    });
    const delivered = Array.from({ length: 32 }, (_, index) => `${index + 1}`);
    expect(value).toBe(100);
    await tab.evaluate(() => page.db.api.flood({ count: 1, length: 0 }));
    expect(await tab.evaluate(() => page.heard)).toEqual(['hello', ...delivered, 'gap', '1']);
  });

  it('H20: the worker subscribes once per topic, and so does the next one', async () => {
    const [first, second, third] = [
      await open('topics'),
      await open('topics'),
      await open('topics'),
    ];
    const heard = (tab: TestTab) => expect.poll(() => tab.evaluate(() => page.topics), EVENTUALLY);
    const requests = (topic: string) => events.filter((event) => `${event}`.endsWith(`-${topic}`));
    await second.evaluate(() => page.follow('a'));
    await heard(second).toEqual({ a: ['gap', 'welcome to a'] });
    await third.evaluate(() => ['a', 'b'].forEach(page.follow));
    await heard(third).toEqual({ a: ['gap'], b: ['gap', 'welcome to b'] });
    await third.close();
    await expect.poll(() => requests('b'), EVENTUALLY).toEqual(['join-b', 'leave-b']);
    expect(requests('a')).toEqual(['join-a']);
    await first.close();
    await heard(second).toEqual({ a: ['gap', 'welcome to a', 'gap', 'welcome to a'] });
    await second.evaluate(() => page.follow('secret'));
    await heard(second).toMatchObject({ secret: expect.arrayContaining(['Forbidden']) });
  });

  it('H17: with preferVisible, a hidden leader hands over to the visible tab', async () => {
    await open('visible');
    const front = await open('visible');
    const isLeader = () => front.evaluate(() => page.db.getSnapshot().isLeader);
    await expect.poll(isLeader, EVENTUALLY).toBe(true);
  });

  it('H7: a looping stream spares the call that follows it', async () => {
    const tab = await open('stream-call', HANG_TIMEOUT_MS);
    const outcomes = await tab.evaluate(async () => {
      const items = page.db.api.loopInStream()[Symbol.asyncIterator]();
      await items.next();
      const culprit = page.settle(items.next());
      await new Promise((resolve) => setTimeout(resolve));
      return Promise.all([culprit, page.settle(page.db.api.tick())]);
    });
    expect(outcomes).toMatchObject([{ code: 'hung' }, 1]);
  });

  it('H7a: calls run although the clocks of the page and the worker disagree', async () => {
    const tab = await open('clock');
    const ticks = await tab.evaluate(() => {
      const { now } = Date;
      Date.now = () => now() - 3_600_000;
      return Promise.all([1, 2, 3].map(() => page.db.api.tick()));
    });
    expect(ticks).toEqual([1, 2, 3]);
  });
});

function failure(advice: string): object {
  return {
    call: { code: 'worker-failed', message: expect.stringContaining(advice) },
    snapshotCode: 'worker-failed',
  };
}
