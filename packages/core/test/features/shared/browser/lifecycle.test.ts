import type { Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import {
  ChromiumFixture,
  EVENTUALLY,
  hang,
} from '../../../../../../test-support/browsers/chromium-fixture.ts';
import { blockFor } from '../../../../../../test-support/in-page/block.ts';
import { openSite, type Site } from '../../../../../../test-support/site.ts';
import type { App, Counter, Setup } from './lifecycle-app.ts';

declare const app: App;
declare const counter: Counter;

let site: Site;
let browser: ChromiumFixture;
let hasBrokenTab = false;

beforeAll(async () => {
  site = await openSite(new URL('lifecycle-app.ts', import.meta.url), {
    headers: {
      '/': { 'content-security-policy': "default-src 'self'; frame-src 'none'" },
      '/logout': { 'clear-site-data': '"storage"' },
    },
  });
  browser = await ChromiumFixture.launch(site.origin, 'app');
});

afterEach(async () => {
  await browser.closeTabs();
  // A factory's throw is reported as uncaught (J11).
  expect([...new Set(browser.pageErrors.splice(0))]).toEqual(hasBrokenTab ? ['disk full'] : []);
  hasBrokenTab = false;
});

afterAll(async () => {
  await browser?.close();
  await site?.close();
});

const poll = <T>(tab: Page, read: () => T) => expect.poll(() => tab.evaluate(read), EVENTUALLY);
const shows = (tab: Page, view: Partial<ReturnType<Counter['view']>>) =>
  poll(tab, () => counter.view()).toMatchObject(view);
const who = (tab: Page) => tab.evaluate(() => app.settle(counter.api.who()));
const add = (tab: Page, amount: number) => tab.evaluate((n) => counter.api.add(n), amount);
const logOf = (tab: Page) => tab.evaluate(() => counter.log);
const heldLocks = async () => (await navigator.locks.query()).held;

/** Opens a tab that defines the counter without using it. */
async function open(name: string, setup: Setup = {}, origin = site.origin): Promise<Page> {
  hasBrokenTab ||= setup.isBroken === true;
  const tab = await browser.open(origin);
  await tab.evaluate((args) => app.define(...args), [name, setup] as const);
  return tab;
}

async function subscribe(...args: Parameters<typeof open>): Promise<Page> {
  const tab = await open(...args);
  await tab.evaluate(() => counter.subscribe());
  await poll(tab, () => counter.view().status).not.toBe('connecting');
  return tab;
}

describe('users', () => {
  it('H1: only tabs that use a resource take part, and the last user closes it', async () => {
    const idle = await open('idle');
    expect(await idle.evaluate(heldLocks)).toEqual([]);
    const a = await subscribe('a');
    expect(await add(idle, 2)).toBe(2);
    await a.evaluate(() => [counter.subscribe(), counter.unsubscribe()]);
    await shows(a, { status: 'ready', value: 2, isLeader: true });
    await poll(idle, () => counter.view().status).toBe('connecting');
    await a.evaluate(() => counter.unsubscribe());
    await poll(a, heldLocks).toEqual([]);
    expect([await logOf(a), await logOf(idle)]).toEqual([['open ann', 'close ann'], []]);
    expect(await add(a, 1)).toBe(1);
  });

  it('H1: a user that returns within idleTimeoutMs finds the resource open', async () => {
    const a = await subscribe('a', { idleTimeoutMs: 200 });
    await a.evaluate(async () => {
      counter.unsubscribe();
      setTimeout(() => counter.subscribe(), 20);
      await new Promise((resolve) => setTimeout(resolve, 400));
    });
    expect(await logOf(a)).toEqual(['open ann']);
  });

  it('H1: each key has its own leader and value, and a bad key affects no other', async () => {
    const [a, b] = [await subscribe('a'), await subscribe('b')];
    await add(b, 5);
    await b.evaluate(() => [counter.unsubscribe(), counter.subscribe('bob')]);
    expect(await b.evaluate(() => counter.counters('bob').api.add(1))).toBe(1);
    expect(await logOf(b)).toEqual(['open bob']);
    for (const key of [undefined, null, 'x'.repeat(200)]) {
      const codes = await a.evaluate(async (key) => {
        const { api, getSnapshot } = counter.counters(key as string);
        return [getSnapshot().error?.code, await app.settle(api.who())];
      }, key);
      expect(codes).toEqual(['invalid-value', 'invalid-value']);
    }
    expect(await add(a, 1)).toBe(6);
  });

  it("H4: a leader that loses its last user finishes or passes on other tabs' calls", async () => {
    const [a, b] = [await subscribe('a'), await subscribe('b')];
    await b.evaluate(() => void counter.read(2));
    const running = b.evaluate(() => counter.api.wait());
    await poll(a, () => counter.log).toContain('wait');
    const counted = b.evaluate(async () => {
      let calls = 0;
      for (; !counter.view().isLeader; calls++) await counter.api.add(1);
      return calls;
    });
    await poll(a, () => counter.view().value).toBeGreaterThan(0);
    await a.evaluate(() => counter.unsubscribe());
    await shows(a, { status: 'connecting' });
    await a.evaluate(() => counter.openGate());
    expect(await running).toBe('a');
    await shows(b, { status: 'ready', value: await counted });
    await poll(b, () => counter.items).toEqual(['1 from a', '2 from b']);
  });

  it('H1: a stream or a withLeader() callback keeps the resource open', async () => {
    const a = await open('a');
    const total = await a.evaluate(() =>
      app.withLeader(counter.api, async (pinned) => {
        await pinned.add(1);
        await new Promise((resolve) => setTimeout(resolve, 100));
        return pinned.add(1);
      }),
    );
    expect(total).toBe(2);
    await poll(a, heldLocks).toEqual([]);
    const whileStreaming = await a.evaluate(async () => {
      const stream = counter.api.read(0)[Symbol.asyncIterator]();
      await stream.next();
      await new Promise((resolve) => setTimeout(resolve, 100));
      const { status } = counter.view();
      await stream.return?.();
      return status;
    });
    expect(whileStreaming).toBe('ready');
    await poll(a, heldLocks).toEqual([]);
  });

  it('a tab is ready only once it has the value that the factory published', async () => {
    const a = await subscribe('a', { isBroken: true });
    await subscribe('b', { publishes: [1, 2, 3] });
    const late = await subscribe('c');
    for (const tab of [a, late]) {
      await poll(tab, () => counter.view().status).toBe('ready');
      const first = () => counter.snapshots.find(({ status }) => status === 'ready')?.value;
      expect(await tab.evaluate(first)).toBe(3);
    }
  });
});

describe('failures', () => {
  it('H5: a factory that fails in every tab is reported until it recovers', async () => {
    const setup = { isBroken: true };
    const tabs = [await subscribe('a', setup), await subscribe('b', setup)];
    for (const tab of tabs) {
      await shows(tab, { status: 'error', error: 'resource-failed' });
      expect(await who(tab)).toBe('resource-failed');
      const cause = await tab.evaluate(() => String(counter.snapshots.at(-1)?.error?.cause));
      expect(cause).toBe('Error: disk full');
      const other = () =>
        app.shared('other', () => ({ ping: () => 'pong' }), { keyed: false }).api.ping();
      expect(await tab.evaluate(other)).toBe('pong');
    }
    for (const tab of tabs)
      await tab.evaluate(() => void Object.assign(counter.faults, { isBroken: false }));
    for (const tab of tabs) await shows(tab, { status: 'ready', error: undefined });
  });

  it('H5: a call that opens a failing resource gets its error, unless its own tab does better', async () => {
    const a = await open('a', { isBroken: true, idleTimeoutMs: Infinity });
    expect(await who(a)).toBe('resource-failed');
    expect(await who(await open('b'))).toBe('b');
  });

  it('H6: fail() reopens in the same tab, however often it is called', async () => {
    const [a, b] = [await subscribe('a'), await subscribe('b')];
    await add(b, 4);
    for (let drop = 0; drop < 3; drop += 1) {
      await a.evaluate(() => counter.faults.fail(new CloseEvent('close', { code: 1012 })));
      expect(await who(a)).toBe('a');
    }
    await shows(b, { status: 'ready', value: 4 });
    const seen = await b.evaluate(() =>
      counter.snapshots.flatMap(({ status, error }) =>
        error ? `${status} ${Object(error.cause).code}` : [],
      ),
    );
    expect(new Set(seen)).toEqual(new Set(['connecting 1012']));
  });

  it('H8: a factory that misses its deadline gets twice as long, also in the next tab', async () => {
    const setup = { openTimeoutMs: 400, openMs: 600 };
    const a = await subscribe('a', setup);
    await shows(a, { status: 'ready' });
    expect(await a.evaluate(() => counter.snapshots.map(({ error }) => error?.code))).toContain(
      'timeout',
    );
    const b = await subscribe('b', setup);
    await a.close();
    await shows(b, { status: 'ready', isLeader: true });
    expect(await logOf(b)).toEqual(['open ann']);
  });

  it('H8: a blocked page keeps leading for as long as hangTimeoutMs allows', async () => {
    const setup = { hangTimeoutMs: 60_000 };
    const [a, b] = [await subscribe('a', setup), await subscribe('b', setup)];
    await shows(b, { status: 'ready' });
    await a.evaluate(blockFor, 5000);
    expect([await who(b), await logOf(b)]).toEqual(['a', []]);
  });

  it.each(['closed', 'crashed', 'hung'])('a %s leader is replaced', async (fate) => {
    const [a, b] = [await subscribe('a'), await subscribe('b')];
    await add(b, 7);
    const results = b.evaluate(() => {
      const { api, openGate, read } = counter;
      openGate();
      void read(2);
      const pinned = app.withLeader(api, (leader) => leader.waitWithRetry());
      return Promise.all([api.wait(), api.waitWithRetry(), pinned].map(app.settle));
    });
    await poll(a, () => counter.log).toEqual(['open ann', 'wait', 'wait', 'wait']);
    await poll(b, () => counter.items).toHaveLength(1);
    if (fate === 'closed') await a.close();
    if (fate === 'crashed') await browser.crash(a);
    const unblock = fate === 'hung' && (await hang(a));
    expect(await results).toEqual(['interrupted', 'b', 'interrupted']);
    await poll(b, () => counter.items).toEqual(['1 from a', '2 from b']);
    expect(await add(b, 1)).toBe(8);
    if (!unblock) return;
    await unblock();
    await shows(a, { status: 'ready', isLeader: false, value: 8 });
    expect((await logOf(a)).at(-1)).toBe('close ann');
  });
});

describe.each(['origin', 'insecureOrigin'] as const)('on the %s', (origin) => {
  it('H3: the highest version leads, and older tabs call it until it closes', async () => {
    const a = await subscribe('a', { version: 1 }, site[origin]);
    expect(await a.evaluate(() => isSecureContext)).toBe(origin === 'origin');
    await add(a, 3);
    const b = await subscribe('b', { version: 2 }, site[origin]);
    await shows(b, { status: 'ready', isLeader: true, isOutdated: false, value: 3 });
    await shows(a, { status: 'ready', isLeader: false, isOutdated: true });
    expect(await who(a)).toBe('b');
    await b.close();
    await shows(a, { status: 'ready', isLeader: true, isOutdated: true, value: 3 });
    await a.evaluate(() => counter.unsubscribe());
    await poll(a, () => counter.log.at(-1)).toBe('close ann');
  });

  it("H3: a newer tab's first call runs on the new code", async () => {
    await subscribe('a', { version: 1 }, site[origin]);
    expect(await who(await open('b', { version: 2 }, site[origin]))).toBe('b');
  });
});

it('H3, H3a: an older tab takes over while a newer one hangs, and never runs its calls', async () => {
  const a = await subscribe('a', { version: 1 });
  const b = await subscribe('b', { version: 2 });
  await shows(b, { isLeader: true });
  await add(a, 3);

  for (let dialog = 0; dialog < 2; dialog += 1) {
    const unblock = await hang(b);
    await shows(a, { status: 'ready', isLeader: true, value: 3 });
    await unblock();
    expect(await who(b)).toBe('b');
  }
});

it('H3: an older tab shows the error of a newer one whose factory throws, until that closes', async () => {
  const a = await subscribe('a', { version: 1 });
  const b = await subscribe('b', { version: 2, isBroken: true });
  await shows(b, { status: 'error', isLeader: true });
  await shows(a, { status: 'error', isOutdated: true });
  await b.close();
  await shows(a, { status: 'ready', isLeader: true });
});

it('L15: a tab that opens beside a hung leader without a value does not wait for one', async () => {
  const a = await subscribe('a');
  const b = await open('b');
  const unblock = await hang(a);
  // Waiting for a value would take 13 s.
  expect(await b.evaluate(() => app.settle(counter.api.who({ timeoutMs: 9000 })))).toBe('b');
  await unblock();
});

it('H3: a tab that catches up with the highest version is no longer outdated', async () => {
  const [a] = [await subscribe('a'), await subscribe('b', { version: 1 })];
  await shows(a, { isOutdated: true });
  await a.evaluate(() => app.define('a', { version: 1 }));
  expect(await a.evaluate(() => counter.view().isOutdated)).toBe(false);
});

describe('after site data is cleared', () => {
  const logOut = (tab: Page) => tab.evaluate(async () => void (await fetch('/logout')));

  async function expectOneCounter(tabs: Page[]): Promise<void> {
    for (const tab of tabs) await shows(tab, { status: 'ready', value: 0 });
    for (const tab of tabs) await add(tab, 1);
    for (const tab of tabs) await shows(tab, { value: tabs.length });
    expect(new Set(await Promise.all(tabs.map(who))).size).toBe(1);
  }

  it('the value resets, and old and new tabs share one leader, each time', async () => {
    const [a, b] = [await subscribe('a'), await subscribe('b')];
    const tabs = [a, b];
    await add(b, 9);
    const running = a.evaluate(() => app.settle(counter.api.waitWithRetry()));
    for (const name of ['c', 'd']) {
      await logOut(a);
      for (const tab of tabs) await shows(tab, { status: 'ready', value: 0 });
      tabs.push(await subscribe(name));
      await expectOneCounter(tabs);
    }
    expect(await running).toBe('storage-cleared');
    for (const tab of tabs) if (tab !== b) await tab.close();
    await shows(b, { status: 'ready', isLeader: true, value: 4 });
  });

  it('a tab that had only used Web Locks before finds the others', async () => {
    const [a, b] = [await subscribe('a'), await open('b')];
    await b.evaluate(heldLocks);
    await add(a, 9);
    await logOut(a);
    await shows(a, { status: 'ready', value: 0 });
    await b.evaluate(() => counter.subscribe());
    await shows(b, { status: 'ready', isLeader: false });
    await expectOneCounter([a, b]);
  });

  it("an application can still delete all of the origin's databases", async () => {
    const a = await subscribe('a');
    await a.evaluate(async () => {
      for (const { name = '' } of await indexedDB.databases()) {
        await new Promise((onsuccess, onblocked) => {
          Object.assign(indexedDB.deleteDatabase(name), { onsuccess, onblocked });
        });
      }
    });
    expect(await who(a)).toBe('a');
  });
});
