import { describe, expect, it, vi } from 'vitest';
import { withResolvers } from '../../../../src/base/promise.ts';
import type { FeedContext } from '../../../../src/features/shared/index.ts';
import { collect, emitOne } from '../fake-time.ts';
import { upTo } from '../simulated-feed.ts';
import { compare, setUp } from './set-up.ts';

/** Fails without ever opening. */
const refuse = ({ fail }: FeedContext) => new Promise(() => fail(new Error('503')));

describe('the main connection', () => {
  it('H21j: delivers its last events although it never opens again', async () => {
    const { open, connect, listen, main, pass } = setUp();
    await open();
    const { events } = await listen(0);
    connect.mockImplementation(refuse);
    main().emit('last', 1);
    main().fail(new Error('Dropped'));
    await pass(200);
    expect([events, (await listen(0)).events]).toEqual([['last'], ['last']]);
  });

  it.each([
    { response: 'brings an event', hasEvent: true, minMs: 200, maxMs: 600 },
    { response: 'opens and ends in one task', hasEvent: false, minMs: 2000, maxMs: 3000 },
  ])('H21k: reconnects within $maxMs ms if it $response', async ({ hasEvent, minMs, maxMs }) => {
    const { connect, listen, pass } = setUp();
    connect.mockImplementation(refuse);
    await listen(0);
    await pass(19_000);
    expect(connect).toHaveBeenCalledTimes(6);

    const times: number[] = [];
    connect.mockImplementation(({ emit, fail }) => {
      times.push(performance.now());
      emit('event', hasEvent ? times.length : 0);
      fail(new Error('Ended'));
    });
    await pass(20_000);

    const delays = times.slice(1).map((time, index) => time - Number(times[index]));
    expect(delays.length).toBeGreaterThan(2);
    expect(Math.min(...delays)).toBeGreaterThanOrEqual(minMs);
    expect(Math.max(...delays)).toBeLessThanOrEqual(maxMs);
  });

  it('H8: suggests flushing the headers if it never opens', async () => {
    const { feed, connect, listen, pass } = setUp({ openTimeoutMs: 1000 });
    connect.mockReturnValue(new Promise(() => undefined));
    await listen(0);
    await pass(1000);
    expect(feed.getSnapshot().error?.message).toMatch(/did not connect .* flushes its headers/);
  });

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

  it('H21h, H21j: closes with its last listener or a stop, and outlasts an outage', async () => {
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
    await pass(1000);
    expect(closed).toEqual(['1', '3']);

    main().fail(new Error('401'), { retry: false });
    await pass(100);
    expect(closed).toEqual(['1', '3', '3', '2']);
  });

  it('H21j: does not probe a server that the main connection cannot reach', async () => {
    const { connect, listen, main, extra, pass, starts } = setUp();
    for (const cursor of [3, 2]) await listen(cursor);
    connect.mockImplementation(refuse);
    main().fail(new Error('Dropped'));
    await pass(1000);
    connect.mockClear();
    await listen(1);
    await pass(10_000);
    expect(new Set(starts())).toEqual(new Set(['3']));

    connect.mockImplementation(() => undefined);
    await pass(13_000);
    expect(extra().after).toBe('1');
  });

  it('H21k: catches up without errors on a server that ends each response', async () => {
    const { connect, listen, pass } = setUp();
    await listen(8);
    connect.mockImplementation(({ after, emit, fail }) => {
      emit(Number(after) + 1, Number(after) + 1);
      fail(new Error('Ended'));
    });
    const { events, errors } = await listen(0);
    await pass(4000);
    expect([events, errors]).toEqual([upTo(8), []]);
  });

  it('H21j: keeps catching up while the main connection waits in a long poll', async () => {
    const { connect, listen, main, extra, pass } = setUp();
    for (const cursor of [9, 0]) await listen(cursor);
    connect.mockReturnValue(new Promise(() => undefined));
    main().fail(new Error('Ended'));
    await pass(1000);

    extra().emit(1, 1);
    extra().fail(new Error('Ended'));
    await pass(1000);
    expect(extra().after).toBe('1');
  });

  it.each(['open', 'backing off'])(
    'H16: is replaced by force while the feed is %s',
    async (state) => {
      const { feed, listen, main, pass, starts } = setUp();
      for (const cursor of [3, 1]) await listen(cursor);
      if (state !== 'open') main().fail(new Error('Dropped'));
      feed.reopen({ force: true });
      await pass(1000);
      expect(starts()).toEqual(['3', 'extra 1', '3', 'extra 1']);
    },
  );

  it('H10: can stop the feed during a backoff, and stays closed after a failover', async () => {
    const { open, feed, listen, main, extra, pass, starts } = setUp();
    const leader = await open();
    const listeners = [await listen(3), await listen(1)];
    main().fail(new Error('Dropped'));
    extra().fail(new Error('401'), { retry: false });
    await pass(1000);
    leader.crash();
    await pass(15_000);

    expect([feed.getSnapshot().status, starts()]).toEqual(['error', [undefined, '3', 'extra 1']]);
    for (const { errors } of listeners) expect(errors).toHaveLength(1);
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

  it('H21g: never starts a listener inside an array of several events', async () => {
    const { listen, main, extra, pass } = setUp({ compare });
    await listen(0);
    const ahead = await listen(2);
    main().emit([1, 2, 3], 3);
    const behind = await listen(2);
    extra().emit([3], 3);
    await pass(200);
    expect([ahead.events, behind.events]).toEqual([[[3]], [[3]]]);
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
