import { describe, expect, expectTypeOf, it, vi } from 'vitest';
import { withResolvers } from '../../../src/base/promise.ts';
import { sharedNodes } from '../../../src/devtools/index.ts';
import {
  type Cursor,
  type DoyenError,
  type FeedContext,
  type FeedGap,
  type FeedOptions,
  inWorker,
  type SharedFeed,
  shared,
  sharedFeed,
} from '../../../src/features/shared/index.ts';
import { reportSiteDataCleared } from '../../../src/features/shared/site-data.ts';
import { collect, emitOne, fakeTabsAndTime } from '../fake-time.ts';
import { upTo } from '../simulated-feed.ts';

type Api = { send(): Promise<string>; watch(): AsyncIterable<number> };
const compare = (a: string, b: string) => Number(a) - Number(b);

/** A feed whose connections the test drives by hand. */
function setUp(options: FeedOptions<Api, false> = {}) {
  const time = fakeTabsAndTime();
  const connect = vi.fn<(context: FeedContext) => unknown>();
  const name = crypto.randomUUID();
  const feed = sharedFeed(name, connect as (context: FeedContext) => Api, options);
  const runs = () => connect.mock.calls.map(([context]) => context);
  const main = () => runs().findLast(({ isExtra }) => !isExtra) as FeedContext;
  const extra = () => runs().findLast(({ isExtra }) => isExtra) as FeedContext;

  /** Starts a listener, with a snapshot at `from` unless that is `undefined`. */
  async function listen(from?: Cursor | ((gap: FeedGap) => unknown), handle = feed) {
    const events: unknown[] = [];
    const errors: DoyenError[] = [];
    const onGap = vi.fn(
      (gap: FeedGap) => (typeof from === 'function' ? from(gap) : from) as Cursor,
    );
    const stop = handle.listen((event) => events.push(event), {
      onGap: from === undefined ? undefined : onGap,
      onError: (error) => errors.push(error),
    });
    await time.pass(1000);
    return { events, errors, onGap, stop };
  }

  /** Emits events that are their own cursors. */
  async function send({ emit }: FeedContext, ...cursors: Cursor[]): Promise<void> {
    for (const cursor of cursors) emit(cursor, cursor);
    await time.pass(500);
  }

  const starts = () => runs().map(({ after, isExtra }) => (isExtra ? `extra ${after}` : after));
  const warnings = () => time.warn.mock.calls.map((args) => args.join(' '));
  return { ...time, name, feed, connect, main, extra, listen, send, starts, warnings };
}

describe('delivery', () => {
  it('H21: neither awaits a listener, nor stops when it throws', async () => {
    const { feed, main, send, pass } = setUp();
    const uncaught: unknown[] = [];
    vi.stubGlobal('queueMicrotask', (task: () => void) =>
      Promise.resolve()
        .then(task)
        .catch((error) => uncaught.push(error)),
    );
    const listener = vi.fn(() => new Promise(() => undefined));
    listener.mockImplementationOnce(() => JSON.parse('{'));
    feed.listen(listener, { onGap: () => 0 });
    await pass(1000);

    await send(main(), 1, 2, 3);
    expect(listener.mock.calls).toEqual(upTo(3).map((number) => [number, `${number}`]));
    expect(uncaught).toEqual([expect.any(SyntaxError)]);
  });

  it('H21: gives each listener its own copy, and nothing after it has stopped', async () => {
    const { feed, main, listen, pass } = setUp();
    const first = vi.fn((event) => [event.pop(), stop()]);
    const stop: () => void = feed.listen(first, { onGap: () => 0 });
    await listen(0);
    main().emit(['a'], 1);
    main().emit(['b'], 2);
    await pass(500);

    expect(first).toHaveBeenCalledOnce();
    expect((await listen(0)).events).toEqual([['a'], ['b']]);
  });

  it('H21a: a number and its string are one cursor', async () => {
    const { main, listen, send, starts } = setUp();
    await listen(4);
    await send(main(), '5', '6');
    expect((await listen(5)).events).toEqual(['6']);
    expect(starts()).toEqual(['4']);
  });

  it('H21a: an event without a cursor reaches only the current listeners', async () => {
    const { main, listen, send, warnings } = setUp({ compare });
    const listeners = [await listen(0), await listen(5)];
    main().emit('typing', undefined);
    main().emit('idle', '');
    await send(main(), 10);

    for (const { events } of listeners) expect(events).toEqual(['typing', 'idle', 10]);
    expect((await listen(0)).events).toEqual([10]);
    expect(warnings()).toEqual([]);
  });

  it('H21a: refuses a cursor of the wrong type, and warns about a forgotten one', async () => {
    const { main, listen, warnings } = setUp();
    await listen(0);
    for (const cursor of [{}, null, NaN, 1n, true]) {
      expect(() => main().emit('a', cursor as never)).toThrow(/^emit\(\): cursor must be .*string/);
    }

    // @ts-expect-error The cursor is required.
    main().emit('a');
    expect(warnings()).toEqual([expect.stringContaining('without a cursor')]);
  });

  it('H21b: drops a repeat of `after` or of a kept cursor', async () => {
    const { main, listen, send, pass, warnings } = setUp();
    const { events } = await listen(1);
    await send(main(), 1, 2, 3, 2, 3, 4);
    expect(warnings()).toEqual([]);

    main().fail(new Error('Dropped'));
    await pass(1000);
    await send(main(), 4, 5);
    expect(events).toEqual([2, 3, 4, 5]);
  });

  it('H21b: delivers a batch that shares a cursor, also to late tabs, and warns', async () => {
    const { main, extra, listen, send, warnings } = setUp();
    const [early, behind] = [await listen('a'), await listen('z')];
    await send(main(), 'b', 'b', 'b');
    await send(extra(), 'b', 'b', 'b');

    for (const { events } of [early, behind, await listen('a')]) expect(events).toHaveLength(3);
    expect((await listen('b')).events).toEqual([]);
    expect(warnings()).toEqual([expect.stringContaining('Emit them as one array')]);
  });
});

describe('onGap', () => {
  it('H21c: starts after a microtask, and opens the feed only once it has returned', async () => {
    const { feed, starts, pass } = setUp();
    const { promise, resolve } = withResolvers<number>();
    const onGap = vi.fn(() => promise);
    feed.listen(vi.fn(), { onGap })();
    feed.listen(vi.fn(), { onGap });
    expect(onGap).not.toHaveBeenCalled();
    await pass(1000);
    expect(onGap.mock.calls).toMatchObject([[{ isExpired: false }]]);
    expect(starts()).toEqual([]);

    resolve(7);
    await pass(1000);
    expect(starts()).toEqual(['7']);
  });

  it('H21c: never runs on a server', async () => {
    const [connect, onGap] = [vi.fn(), vi.fn()];
    sharedFeed('rendered', connect).listen(vi.fn(), { onGap });
    await new Promise(setImmediate);
    expect([connect.mock.calls, onGap.mock.calls]).toEqual([[], []]);
  });

  it('H21c: aborts a slow load that a remount overtakes, and ignores its cursor', async () => {
    const { listen, main, send, starts } = setUp();
    const slow = withResolvers<number>();
    const first = await listen(() => slow.promise);
    first.stop();
    expect(first.onGap.mock.lastCall?.[0].signal.aborted).toBe(true);

    const second = await listen(40);
    slow.resolve(0);
    await send(main(), 41);
    expect([first.events, first.errors, second.events, starts()]).toEqual([[], [], [41], ['40']]);
  });

  it('H21c: replaces an expired saved copy with one snapshot, without an error', async () => {
    const { connect, listen, main, send, starts } = setUp();
    connect.mockImplementation(({ after, expired }) => after === '1' && expired());
    const { events, errors, onGap } = await listen(({ isExpired }) => (isExpired ? 50 : 1));
    await send(main(), 51);
    expect([events, errors, starts()]).toEqual([[51], [], ['1', undefined, '50']]);
    expect(onGap).toHaveBeenCalledTimes(2);
  });

  it('H21c: starts over when site data is cleared, even while it is running', async () => {
    const { listen, main, send, pass } = setUp();
    const never = new Promise(() => undefined);
    const live = await listen(({ isExpired }) => (isExpired ? 50 : 1));
    const loading = await listen(({ isExpired }) => (isExpired ? 50 : never));
    reportSiteDataCleared();
    await pass(2000);

    await send(main(), 51);
    for (const { events, errors, onGap } of [live, loading]) {
      expect([events, errors]).toEqual([[51], []]);
      expect(onGap.mock.calls.map(([{ signal }]) => signal.aborted)).toEqual([true, false]);
    }
  });

  it.each([
    ['rejects', () => Promise.reject(new Error('Offline')), 'onGap failed: Offline'],
    ['returns nothing', () => undefined, "must return its snapshot's cursor"],
    ['returns an empty string', () => '', 'For an empty log'],
    ['returns an object', () => ({ cursor: 1 }), 'a string or a number, got an object'],
    ['returns an expired cursor', () => 'old', 'bypass any cache'],
  ])('H21d: if it %s, reports that, backs off, and skips nothing', async (_, load, message) => {
    const { connect, listen, main, send, pass } = setUp();
    connect.mockImplementation(({ after, expired }) => after === 'old' && expired());
    await listen(0);
    const { events, errors, onGap } = await listen(load);
    await send(main(), 1, 2);
    await pass(20_000);
    expect(events).toEqual([]);
    expect(errors[0]).toMatchObject({ code: 'callback-failed' });
    expect(errors[0]?.message).toContain(message);
    expect(errors.length).toBeOneOf([5, 6, 7]);

    onGap.mockReturnValue(1);
    await pass(13_000);
    expect(events).toEqual([2]);
  });

  it('H21d: logs a repeated failure once by default', async () => {
    const { feed, name, pass, warnings } = setUp();
    feed.listen(vi.fn(), { onGap: () => Promise.reject(new Error('Offline')) });
    await pass(5000);
    expect(warnings()).toEqual([expect.stringContaining(`sharedFeed("${name}"): onGap failed`)]);
  });

  it('H21d: asks the server again about a cursor that it refused only once', async () => {
    const { listen, main, extra, send, pass } = setUp();
    const { events } = await listen(5);
    main().expired();
    await pass(1000);
    await send(extra(), 6);
    expect(events).toEqual([6]);
  });

  it("H21d: does not blame the snapshot if a quiet feed's cursors expire now and then", async () => {
    const { listen, main, pass } = setUp();
    const { errors, onGap } = await listen(() => Date.now());
    main().expired();
    await pass(40_000);
    main().expired();
    await pass(1000);
    expect(errors).toEqual([]);
    expect(onGap).toHaveBeenCalledTimes(3);
  });
});

describe('a listener without onGap', () => {
  it('H21e: gets the first events of a connection that it has opened', async () => {
    const { connect, listen } = setUp();
    connect.mockImplementation(({ emit }) => emit('first', 1));
    expect((await listen()).events).toEqual(['first']);
    expect((await listen()).events).toEqual([]);
  });

  it('H21e: does not continue from where an earlier listener left', async () => {
    const { listen, main, send, pass, starts } = setUp();
    const first = await listen();
    await send(main(), 1);
    first.stop();
    await pass(2000);
    await listen();
    expect(starts()).toEqual([undefined, undefined]);
  });

  it('H21e: resumes after a failover, and moves on when its cursor expires', async () => {
    const { tabs, feed, finish, listen, main, send, pass, starts } = setUp();
    const leader = tabs.open();
    await finish(leader.use(feed));
    await send(main(), 1);
    const { events, errors } = await listen();
    leader.crash();
    await pass(1000);
    main().expired();
    await pass(1000);

    await send(main(), 9);
    expect([events, errors, starts()]).toEqual([[9], [], [undefined, '1', undefined]]);
  });
});

describe('the main connection', () => {
  it("H21f: reopens from another tab's cursor if it is unused", async () => {
    const { tabs, feed, finish, listen, starts } = setUp();
    await finish(tabs.open().use(feed));
    await listen(3);
    expect(starts()).toEqual([undefined, '3']);
  });

  it('H21f: keeps its latest events through a reconnect', async () => {
    const { listen, main, pass, starts } = setUp();
    const { events } = await listen(0);
    main().emit('last', 1);
    main().fail(new Error('Dropped'));
    await pass(2000);
    expect([events, starts()]).toEqual([['last'], ['0', '1']]);
  });

  it.each([
    ['1,000 events', 1001, ''],
    ['16 MiB', 16, 'x'.repeat(2 ** 20)],
  ])('H21f: keeps %s', async (_, count, event) => {
    const { listen, main, starts } = setUp();
    await listen(0);
    for (const cursor of upTo(count)) main().emit(event, cursor);
    expect((await listen(1)).events.length).toBe(count - 1);
    await listen(0);
    expect(starts()).toEqual(['0', 'extra 0']);
  });

  it('H21f: backs off if it calls expired() without having had a cursor', async () => {
    const { feed, connect, listen, pass } = setUp();
    connect.mockImplementation(({ expired }) => expired());
    await listen();
    await pass(4000);
    expect(connect).toHaveBeenCalledTimes(4);
    expect(feed.getSnapshot().error?.message).toContain('ask the server for new events only');
  });

  it('H21d: backs off if every replay expires halfway through', async () => {
    const { connect, listen, pass } = setUp();
    connect.mockImplementation(async ({ after, emit, expired, sleep }) => {
      await sleep(20);
      if (after === undefined) return;
      emit(2, 2);
      expired();
    });
    const { onGap } = await listen(1);
    await pass(10_000);
    expect(onGap.mock.calls.length).toBeGreaterThan(1);
    expect(connect.mock.calls.length).toBeLessThan(10);
  });

  it('H21f: may expire after it has started without a cursor', async () => {
    const { feed, listen, main, send, pass } = setUp();
    await listen();
    await send(main(), 1);
    main().expired();
    await pass(200);
    expect(feed.getSnapshot().error?.message).toContain('cursor has expired');
    await pass(1000);
    expect(feed.getSnapshot().status).toBe('ready');
  });

  it('H21h: is not reopened during a call', async () => {
    const { feed, connect, listen, finish, pass, starts } = setUp();
    const reply = withResolvers<string>();
    connect.mockReturnValue({ send: () => reply.promise });
    const call = feed.api.send();
    await pass(1000);
    await listen(3);
    reply.resolve('sent');
    expect([await finish(call), starts()]).toEqual(['sent', [undefined, 'extra 3']]);
  });

  it("H21h: is not reopened during the application's own stream", async () => {
    const { feed, connect, listen, pass } = setUp();
    connect.mockReturnValue({ watch: emitOne });
    const stream = collect(feed.api.watch());
    await pass(1000);
    await listen(3);
    expect(stream).toEqual({ items: [1], end: undefined });
  });

  it('H21h: alone serves calls, which may go to a class instance', async () => {
    const { feed, connect, listen, finish } = setUp();
    class Client {
      readonly #role: string;
      constructor(role: string) {
        this.#role = role;
      }
      send() {
        return this.#role;
      }
    }
    connect.mockImplementation(({ isExtra }) => new Client(isExtra ? 'extra' : 'main'));
    await listen(5);
    await listen(1);
    expect(await finish(feed.api.send())).toBe('main');
  });
});

describe('an extra connection', () => {
  it('H21f, H21h: serves every listener at its cursor until it meets the main one', async () => {
    const { connect, listen, main, extra, send, starts } = setUp();
    const cleanUp = vi.fn();
    connect.mockReturnValue(cleanUp);
    const [current, ...late] = [await listen(3), await listen(1), await listen(1)];
    await send(main(), 4);
    await send(extra(), 2, 3);
    expect(cleanUp).toHaveBeenCalledOnce();

    await send(extra(), 'too late');
    await send(main(), 5);
    for (const { events } of late) expect(events).toEqual([2, 3, 4, 5]);
    expect([current.events, starts()].flat()).toEqual([4, 5, '3', 'extra 1']);
  });

  it('H21h: closes with its last listener, or with the main connection', async () => {
    const { connect, listen, main, pass } = setUp();
    const closed: unknown[] = [];
    connect.mockImplementation(
      ({ after }) =>
        () =>
          closed.push(after),
    );
    await listen(3);
    (await listen(1)).stop();
    await pass(500);
    expect(closed).toEqual(['1']);

    await listen(2);
    main().fail(new Error('Dropped'));
    expect(closed).toEqual(['1', '2', '3']);
  });

  it.each<[string, (context: FeedContext) => unknown, string]>([
    ['calls fail()', ({ fail }) => fail(new Error('503')), 'resource-failed'],
    ['throws', () => Promise.reject(new Error('503')), 'resource-failed'],
    ['trips its watchdog', ({ watchdog }) => void watchdog(500), 'resource-failed'],
    ['never opens', () => new Promise(() => undefined), 'timeout'],
  ])('H21h: if it %s, only its listeners are told, and it is retried', async (_, run, code) => {
    const { feed, connect, listen, extra, send, pass } = setUp({ openTimeoutMs: 2000 });
    const current = await listen(3);
    connect.mockImplementationOnce(run);
    const late = await listen(1);
    await pass(3000);
    expect([current.errors, late.errors]).toMatchObject([[], [{ code }]]);
    expect(feed.getSnapshot().status).toBe('ready');

    await send(extra(), 2, 3);
    expect(late.events).toEqual([2, 3]);
  });

  it('H21h: stops the whole feed with retry: false, until reopen()', async () => {
    const { feed, listen, extra, send, pass, starts } = setUp();
    await listen(3);
    const { events } = await listen(1);
    extra().fail(new Error('401'), { retry: false });
    await pass(20_000);
    expect([feed.getSnapshot().status, starts()]).toEqual(['error', ['3', 'extra 1']]);

    feed.reopen();
    await pass(1000);
    await send(extra(), 2, 3);
    expect(events).toEqual([2, 3]);
  });

  it('H21h: can be refused, so that its listener loads a snapshot instead', async () => {
    const { connect, listen, main, send } = setUp();
    connect.mockImplementation(({ isExtra, expired }) => isExtra && expired());
    const current = await listen(3);
    const late = await listen(({ isExpired }) => (isExpired ? 3 : 1));
    await send(main(), 4);
    expect([late.events, late.errors]).toEqual([[4], []]);
    expect(current.onGap).toHaveBeenCalledOnce();
  });

  it('H21h: can be refused although every snapshot is ahead of a slow socket', async () => {
    const { connect, listen, main, pass } = setUp();
    connect.mockImplementation(({ isExtra, expired }) => isExtra && expired());
    await listen(0);
    let sent = 0;
    setInterval(() => main().emit(++sent, sent), 50);
    const { events, onGap } = await listen(() => sent + 20);
    await pass(5000);
    expect(events.length).toBeGreaterThan(0);
    expect(onGap).toHaveBeenCalledTimes(3);
  });

  it('H21g: causes one warning that names compare if it stays silent', async () => {
    const { listen, pass, warnings } = setUp({ openTimeoutMs: 5000 });
    for (const cursor of [10, 11, 12]) await listen(cursor);
    expect(warnings()).toEqual([]);
    await pass(10_000);
    expect(warnings()).toEqual([expect.stringContaining('pass the compare option')]);
  });
});

describe('compare', () => {
  it('H21g: starts a listener between two events, or ahead of the connection', async () => {
    const { listen, main, send, pass, starts } = setUp({ compare });
    await listen(0);
    await send(main(), 10, 20);
    const [between, ahead] = [await listen(15), await listen(35)];
    await send(main(), 30);
    await pass(10_000);
    await send(main(), 40);
    expect([between.events, ahead.events, starts()]).toEqual([[20, 30, 40], [40], ['0']]);
  });

  it('H21g: asks the server about a cursor that events still precede after 5 s', async () => {
    const { listen, main, send, pass, starts } = setUp({ compare });
    await listen(0);
    await listen(1000);
    await pass(5000);
    await send(main(), 1);
    expect(starts()).toEqual(['0', 'extra 1000']);
  });

  it('H21g: lets a listener wait for an extra connection only while that works', async () => {
    const { listen, extra, pass, starts } = setUp({ compare });
    for (const cursor of [30, 10, 20]) await listen(cursor);
    expect(starts()).toEqual(['30', 'extra 10']);
    extra().fail(new Error('Dropped'));
    await pass(300);
    expect(starts()).toEqual(['30', 'extra 10', 'extra 20']);
  });

  it.each([
    ['throws', () => JSON.parse('{'), 1],
    ['returns NaN', () => NaN, 1],
    ['returns a boolean', (a: string, b: string) => a > b, 1],
    ['cannot tell two cursors apart', () => 0, 0],
  ])('H21g: if it %s, the server is asked instead', async (_, broken, errorCount) => {
    const { listen, main, extra, send } = setUp({ compare: broken as typeof compare });
    await listen(0);
    await send(main(), 10, 20, 30);
    const { events, errors } = await listen(15);
    await send(extra(), 20);
    expect(events).toEqual([20, 30]);
    expect(errors).toMatchObject(Array(errorCount).fill({ code: 'callback-failed' }));
  });
});

describe('a handle', () => {
  it('H21i: keeps its identity and its types, and can be stubbed and inspected', async () => {
    const { tabs, finish, pass } = fakeTabsAndTime();
    const connect = async ({ isExtra, expired }: FeedContext<string>) => {
      if (isExtra) return expired();
      return { send: (text: string) => text.length };
    };
    const inbox = sharedFeed('inbox-feed', connect, { keyed: true, idempotent: ['send'] });
    expect(inbox('ada')).toBe(inbox('ada'));
    expectTypeOf(inbox('ada').api.send).returns.resolves.toBeNumber();

    tabs.stub(inbox, ({ key, emit }) => {
      emit(`for ${key}`, 1);
      return { send: () => 0 };
    });
    const listener = vi.fn<(text: string) => void>();
    inbox('ada').listen(listener, { onGap: () => 0 });
    await pass(1000);
    (await finish(tabs.open().use(inbox('bob')))).listen(listener, { onGap: () => 0 });
    await pass(1000);
    expect(listener.mock.calls.map(([text]) => text)).toEqual(['for ada', 'for bob']);

    const node = sharedNodes().find(({ cluster }) => cluster === '["inbox-feed","ada"]');
    expect(node?.inspect().pendingCalls).toMatchObject([{ status: 'streaming' }]);
  });

  it('H21i: continues from its cursor when a new version replaces its function', async () => {
    const { name, listen, main, send, pass } = setUp();
    const { events, onGap } = await listen(0);
    await send(main(), 1);
    sharedFeed(name, ({ after, emit }) => emit(`after ${after}`, 2), { version: 2 });
    await pass(3000);
    expect(events).toEqual([1, 'after 1']);
    expect(onGap).toHaveBeenCalledOnce();
  });

  it("H21i: stops a fake tab's listeners when that tab closes", async () => {
    const { tabs, feed, finish, listen, pass } = setUp();
    const tab = tabs.open();
    const { onGap } = await listen(() => undefined, await finish(tab.use(feed)));
    tab.close();
    onGap.mockClear();
    await pass(5000);
    expect(onGap).not.toHaveBeenCalled();
  });

  it('H21i: reports a leader that runs shared() under the same name', async () => {
    const { name, listen, pass } = setUp();
    const { errors } = await listen(0);
    shared(name, () => undefined);
    await pass(3000);
    expect(errors[0]?.message).toContain('Give the feed a name of its own');
  });

  it('H21i: explains invalid arguments, topics, workers and a missing key', async () => {
    const { feed, connect, listen, warnings } = setUp();
    const define = (options: object) => sharedFeed('invalid-feed', vi.fn(), options);
    expect(() => define({ compare: true })).toThrow(/^sharedFeed\(\): compare must be .*such as/);
    expect(() => define({ initial: 0 })).toThrow('sharedFeed(): unknown option "initial"');
    expect(() => feed.listen(vi.fn(), { topic: 'a' } as never)).toThrow('unknown option "topic"');

    const { onGap } = await listen(0, define({ keyed: true }) as SharedFeed<Api>);
    expect(onGap).not.toHaveBeenCalled();
    expect(warnings()[0]).toContain('sharedFeed("invalid-feed"): the key is missing');

    connect.mockImplementation(inWorker(vi.fn()));
    await listen(0);
    expect(feed.getSnapshot().error).toMatchObject({ code: 'unsupported' });
  });
});
