import { describe, expect, it, vi } from 'vitest';
import { eventStream, type SharedContext, shared } from '../../../src/features/shared/index.ts';
import { collect, emitOne, fakeTabsAndTime, stubOnline } from './fake-time.ts';

class CloseEvent extends Event {
  readonly #code: number;
  constructor(code: number) {
    super('close');
    this.#code = code;
  }
  get code(): number {
    return this.#code;
  }
  get reason(): string {
    return 'Bye';
  }
}

let lastId = 0;

/**
 * Tabs that share a connection to a server, which numbers its messages and replays them from a
 * cursor.
 */
async function setUp(count = 3) {
  const time = fakeTabsAndTime();
  const server = {
    refusal: null as number | 'throw' | null,
    attempts: [] as { at: number; epoch: number }[],
    sent: 0,
    readers: new Set<(seq: number) => void>(),
    drop: (_code: number): void => undefined,
    send(): void {
      server.sent += 1;
      for (const reader of server.readers) reader(server.sent);
    },
    goDown(code = 1006): void {
      server.refusal = code;
      server.drop(code);
    },
  };
  async function connect({ fail, epoch }: SharedContext) {
    server.attempts.push({ at: performance.now(), epoch });
    server.drop = (code) => fail(new CloseEvent(code), { retry: code !== 4401 });
    const { refusal } = server;
    await new Promise((resolve) => setTimeout(resolve, 20));
    if (refusal === 'throw') throw new TypeError('Failed to fetch');
    if (refusal) server.drop(refusal);
    const read = (after?: number) =>
      eventStream<number>((emit) => {
        for (let seq = (after ?? server.sent) + 1; seq <= server.sent; seq += 1) emit(seq);
        server.readers.add(emit);
        return () => server.readers.delete(emit);
      });
    return { read, listed: read, ping: () => 'pong', never: () => new Promise(() => undefined) };
  }
  const feed = shared(`feed-${++lastId}`, connect, { keyed: false, idempotent: ['listed'] });
  const pages = [];
  const feeds = [];
  for (let index = 0; index < count; index += 1) {
    const page = time.tabs.open();
    pages.push(page);
    feeds.push(await time.finish(page.use(feed)));
  }
  const last = feeds.at(-1) as typeof feed;
  const all: (typeof feed)[] = feeds;
  const statuses = () => all.map(({ getSnapshot }) => getSnapshot().status);
  const follow = () => collect(last.api.read(0, { resume: (seq) => seq }));
  return { ...time, server, feed, pages, feeds: all, last, statuses, follow };
}

const upTo = (length: number) => Array.from({ length }, (_, index) => index + 1);

describe('an outage', () => {
  it('H6: is retried by one tab with backoff, and every tab shows its cause', async () => {
    const { server, feeds, statuses, pass } = await setUp(10);
    server.goDown();
    await pass(34_000);
    expect(new Set(server.attempts.map(({ epoch }) => epoch)).size).toBe(1);
    const gaps = server.attempts
      .slice(2)
      .map(({ at }, index) => at - (server.attempts[index + 1]?.at ?? 0));
    for (const [index, gapMs] of gaps.entries()) {
      const nominalMs = Math.min(1000 * 2 ** index, 10_000);
      expect(Math.abs(gapMs - 20 - nominalMs)).toBeLessThanOrEqual(0.2 * nominalMs + 1);
    }
    expect(new Set(gaps.map((ms, index) => (ms - 20) / 2 ** index)).size).toBeGreaterThan(1);
    for (const { getSnapshot } of feeds) {
      expect(getSnapshot()).toMatchObject({
        status: 'connecting',
        error: { code: 'resource-failed', cause: { code: 1006, reason: 'Bye' } },
      });
    }
    server.refusal = null;
    await pass(12_500);
    expect(new Set(statuses())).toEqual(new Set(['ready']));
  });

  it('H6, L12: loses no item, even with a change of leader or a stream that starts during it', async () => {
    const { server, pages, last, follow, pass } = await setUp();
    const early = follow();
    server.send();
    await pass(500);
    server.goDown();
    await pass(1000);
    const [late, listed] = [follow(), collect(last.api.listed(0))];
    server.send();
    await pass(60_000);
    pages[0]?.crash();
    await pass(60_000);
    server.refusal = null;
    await pass(12_500);
    for (let drop = 0; drop < 6; drop += 1) {
      server.drop(1006);
      server.send();
      await pass(2500);
    }
    await pass(12_500);
    for (const reader of [early, late]) expect(reader).toEqual({ items: upTo(8), end: undefined });
    expect([listed.items.at(-1), listed.end]).toEqual([8, undefined]);
  });

  it('H6: interrupts running calls with the cause, and lets new ones wait until their timeout', async () => {
    const { server, last, pass, finish } = await setUp();
    const running = last.api.never().catch((error) => error);
    const plain = collect(last.api.read(0));
    await pass(500);
    server.goDown();
    expect(await finish(running)).toMatchObject({ code: 'interrupted', cause: { code: 1006 } });
    expect(plain.end).toMatchObject({ code: 'resource-failed', cause: { code: 1006 } });
    const patient = last.api.ping(undefined, { timeoutMs: Infinity });
    await expect(finish(last.api.ping())).rejects.toThrow(/timed out after 30 s.*code 1006/);
    server.refusal = null;
    expect(await finish(patient)).toBe('pong');
    expect(await finish(last.api.ping())).toBe('pong');
  });

  it('H6b: includes a factory that throws, but then tabs take turns and keep its backoff', async () => {
    const { server, statuses, pass } = await setUp(10);
    const terms = () => new Set(server.attempts.map(({ epoch }) => epoch)).size;
    server.goDown();
    server.refusal = 'throw';
    await pass(34_000);
    expect(terms()).toBe(1);
    await pass(2000);
    expect(terms()).toBe(2);
    const before = server.attempts.length;
    await pass(300_000);
    expect(new Set(statuses())).toEqual(new Set(['connecting']));
    // One tab would make an attempt about every 10 s. Each turn adds at most one.
    expect(server.attempts.length - before).toBeLessThanOrEqual(45);
  });

  it.each(['online', 'reopen()'])('H6: %s cuts the backoff short', async (how) => {
    const goOnline = stubOnline();
    const { server, last, statuses, pass } = await setUp();
    server.goDown();
    await pass(20_000);
    const count = server.attempts.length;
    while (server.attempts.length === count) await pass(50);
    await pass(200);
    server.refusal = null;
    if (how === 'online') goOnline();
    else last.reopen();
    await pass(500);
    expect([statuses(), server.attempts.length]).toEqual([Array(3).fill('ready'), count + 2]);
  });

  it('L12: onRestart comes between the items before and after each gap', async () => {
    const { server, pages, last, pass } = await setUp();
    const seen: unknown[] = [];
    void (async () => {
      for await (const seq of last.api.read(undefined, { onRestart: () => seen.push('gap') })) {
        await new Promise((resolve) => setTimeout(resolve, 2000));
        seen.push(seq);
      }
    })().catch(() => undefined);
    for (const interrupt of [() => server.drop(1006), () => pages[0]?.close()]) {
      await pass(6000);
      for (let count = 0; count < 2; count += 1) server.send();
      await pass(200);
      interrupt();
    }
    await pass(8000);
    expect(seen).toEqual([1, 2, 'gap', 3, 4, 'gap']);
  });

  it.each([
    ['resume', { resume: () => JSON.parse('{') }],
    ['onRestart', { onRestart: () => JSON.parse('{') }],
    ['async onRestart', { onRestart: async () => JSON.parse('{') }],
  ])('L12: a throwing %s ends only its own stream', async (_name, options) => {
    const { server, last, follow, pass } = await setUp();
    const [broken, healthy] = [collect(last.api.read(0, options)), follow()];
    server.send();
    await pass(500);
    server.drop(1006);
    await pass(2000);
    expect(broken.end).toMatchObject({ code: 'callback-failed', cause: expect.any(SyntaxError) });
    expect([healthy.end, server.readers.size]).toEqual([undefined, 1]);
  });
});

describe('a stop', () => {
  const REJECTED = { code: 'resource-failed', cause: { code: 4401, reason: 'Bye' } };

  it('H10: reaches every tab, and lasts through failovers and the online event', async () => {
    const goOnline = stubOnline();
    const { server, pages, last, follow, pass, finish } = await setUp();
    const reader = follow();
    await pass(500);
    server.goDown(4401);
    await pass(500);
    server.send();
    pages[0]?.crash();
    await pass(5000);
    goOnline();
    await pass(60_000);
    expect(last.getSnapshot()).toMatchObject({ status: 'error', error: REJECTED });
    await expect(finish(last.api.ping())).rejects.toMatchObject(REJECTED);
    expect(server.attempts).toHaveLength(1);
    server.refusal = null;
    last.reopen();
    await pass(1000);
    expect(reader).toEqual({ items: [1], end: undefined });
  });

  it.each(['stays', 'crashes', 'closes'])(
    'H10: reopen() admits the very next call while the leader %s',
    async (fate) => {
      const { server, pages, last, pass, finish } = await setUp();
      server.goDown(4401);
      await pass(500);
      server.refusal = null;
      last.reopen();
      const call = last.api.ping();
      if (fate === 'crashes') pages[0]?.crash();
      if (fate === 'closes') pages[0]?.close();
      expect(await finish(call)).toBe('pong');
      expect(last.getSnapshot()).toMatchObject({ status: 'ready', error: undefined });
    },
  );

  it('H10: reopen() works from a tab that does not use the resource', async () => {
    const { server, feed, statuses, pass } = await setUp();
    server.goDown(4401);
    await pass(500);
    server.refusal = null;
    feed.reopen();
    await pass(3000);
    expect(statuses()).toEqual(Array(3).fill('ready'));
  });

  it('H10: an attempt that began before reopen() cannot undo it', async () => {
    const { server, last, pass } = await setUp(1);
    server.goDown(4401);
    await pass(500);
    last.reopen();
    await vi.advanceTimersByTimeAsync(5);
    expect(server.attempts).toHaveLength(2);
    server.refusal = null;
    last.reopen();
    await pass(500);
    expect(last.getSnapshot().status).toBe('ready');
  });

  it('H10: reopen() leaves an open resource alone', async () => {
    const { server, last, pass } = await setUp();
    last.reopen();
    await pass(2000);
    expect(server.attempts).toHaveLength(1);
  });
});

describe('bad input', () => {
  it('H5: a factory that always throws shows its error in every tab, while a stream waits', async () => {
    const { tabs, pass, finish } = fakeTabsAndTime();
    let isBroken = true;
    const feed = shared(
      'typo',
      () => {
        if (isBroken) throw new TypeError('x is not a function');
        return { read: () => emitOne() };
      },
      { keyed: false },
    );
    const feeds = [await finish(tabs.open().use(feed)), await finish(tabs.open().use(feed))];
    const reader = collect(
      (feeds[1] as typeof feed).api.read(undefined, { resume: () => undefined }),
    );
    await pass(90_000);
    for (const { getSnapshot } of feeds)
      expect(getSnapshot().error).toMatchObject({
        code: 'resource-failed',
        cause: expect.any(TypeError),
      });
    isBroken = false;
    await pass(31_000);
    expect(reader).toEqual({ items: [1], end: undefined });
  });

  it('H6: a cause that cannot be cloned keeps the fields that can', async () => {
    const { tabs, finish } = fakeTabsAndTime();
    const cause = { message: 'Denied', code: 403, retry: () => undefined };
    const feed = shared('unclonable', ({ fail }) => fail(cause, { retry: false }), {
      keyed: false,
    });
    const { getSnapshot } = await finish(tabs.open().use(feed));
    expect(getSnapshot().error).toMatchObject({
      code: 'resource-failed',
      message: expect.stringContaining('Denied'),
      cause: { message: 'Denied', code: 403 },
    });
  });

  it.each([{ description: 'closed' }, 'reason', null])(
    'H6: fail() reconnects when a library passes it %j as well',
    async (extra) => {
      const { tabs, finish, pass } = fakeTabsAndTime();
      const callbacks: ((...args: never[]) => void)[] = [];
      await finish(
        tabs.open().use(
          shared(`callback-${typeof extra}-${extra}`, ({ fail }) => void callbacks.push(fail), {
            keyed: false,
          }),
        ),
      );
      callbacks[0]?.('transport close' as never, extra as never);
      await pass(1000);
      expect(callbacks).toHaveLength(2);
    },
  );
});
