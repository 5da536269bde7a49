import { describe, expect, expectTypeOf, it, vi } from 'vitest';
import { withResolvers } from '../../../../src/base/promise.ts';
import { sharedNodes } from '../../../../src/devtools/index.ts';
import {
  type FeedContext,
  inWorker,
  type SharedFeed,
  shared,
  sharedFeed,
} from '../../../../src/features/shared/index.ts';
import { reportSiteDataCleared } from '../../../../src/features/shared/site-data.ts';
import { fakeTabsAndTime } from '../fake-time.ts';
import { upTo } from '../simulated-feed.ts';
import { type Api, compare, setUp } from './set-up.ts';

function catchUncaught(): unknown[] {
  const uncaught: unknown[] = [];
  vi.stubGlobal('queueMicrotask', (task: () => void) =>
    Promise.resolve()
      .then(task)
      .catch((error) => uncaught.push(error)),
  );
  return uncaught;
}

describe('delivery', () => {
  it('H21: neither awaits a listener, nor stops when it throws', async () => {
    const { feed, main, send, pass } = setUp();
    const uncaught = catchUncaught();
    const listener = vi.fn(() => new Promise(() => undefined));
    listener.mockImplementationOnce(() => JSON.parse('{'));
    feed.listen(listener, { onGap: () => 0 });
    await pass(1000);

    await send(main(), 1, 2, 3);
    expect(listener.mock.calls).toEqual(upTo(3).map((number) => [number, `${number}`]));
    expect(uncaught).toEqual([expect.any(SyntaxError)]);
  });

  it('H21l: reports an onEnd that throws, and still ends the other listeners', async () => {
    const { feed, main, listen, pass } = setUp();
    const uncaught = catchUncaught();
    feed.listen(vi.fn(), { onEnd: () => JSON.parse('{') });
    const { events } = await listen();
    main().end();
    await pass(500);
    expect([events, uncaught]).toEqual([['end'], [expect.any(SyntaxError)]]);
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

  it('H21b: drops a repeat of `after` or of a kept cursor, and warns once of the latter', async () => {
    const { main, listen, send, pass, warnings } = setUp();
    const { events } = await listen(1);
    await send(main(), 1, 2, 3);
    expect(warnings()).toEqual([]);
    await send(main(), 1, 2, 3, 4);
    expect(warnings()).toEqual([expect.stringMatching(/harmless.*restarted its ids/)]);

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
    sharedFeed('rendered', connect, { keyed: false }).listen(vi.fn(), { onGap });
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
    sharedFeed(name, ({ after, emit }) => emit(`after ${after}`, 2), { keyed: false, version: 2 });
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
    shared(name, () => undefined, { keyed: false });
    await pass(3000);
    expect(errors[0]?.message).toContain('Give the feed a name of its own');
  });

  it('H21i: explains invalid arguments, topics, workers and a missing key', async () => {
    const { feed, connect, listen, warnings } = setUp();
    const define = (options: object) =>
      sharedFeed('invalid-feed', vi.fn(), { keyed: false, ...options });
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
