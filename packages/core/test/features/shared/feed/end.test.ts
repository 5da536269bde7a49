import { describe, expect, it, vi } from 'vitest';
import type { FeedContext } from '../../../../src/features/shared/index.ts';
import { collect, stubOnline } from '../fake-time.ts';
import { upTo } from '../simulated-feed.ts';
import { compare, setUp } from './set-up.ts';

/** A server whose stream has finished after this many events. Like a 204, it never opens. */
const finishedAt =
  (count: number) =>
  ({ after, emit, end }: FeedContext) => {
    for (const cursor of upTo(count).slice(Number(after ?? 0))) emit(cursor, cursor);
    return new Promise(() => end());
  };

describe('end()', () => {
  it('H21l: gives every listener its events and then onEnd, and closes once', async () => {
    const { open, connect, listen, main, pass, starts, warnings } = setUp();
    const cleanUp = vi.fn(() => main().fail(new Error('Closed')));
    const leader = await open();
    connect.mockReturnValue(cleanUp);
    const listeners = [await listen(0, leader.feed), await listen(0)];
    const statuses: string[] = [];
    leader.feed.subscribe(({ status }) => statuses.push(status));

    main().emit(1, 1);
    main().end();
    main().end();
    main().emit(2, 2);
    expect(main().signal.aborted).toBe(true);
    await pass(30_000);

    for (const { events, errors } of listeners) expect([events, errors]).toEqual([[1, 'end'], []]);
    expect([statuses, starts(), warnings()]).toEqual([['ready'], [undefined, '0'], []]);
    expect(cleanUp).toHaveBeenCalledOnce();
  });

  it('H21l: does nothing once its signal has aborted', async () => {
    const { listen, main, send, pass } = setUp();
    const { events } = await listen(0);
    const { fail, end } = main();
    fail(new Error('Dropped'));
    end();
    await pass(1000);
    end();
    await send(main(), 1);
    expect(events).toEqual([1]);
  });

  it.each([0, undefined])('H21l: a finished stream takes one request from %s', async (from) => {
    const { connect, listen } = setUp();
    connect.mockImplementation(finishedAt(3));
    expect((await listen(from)).events).toEqual([1, 2, 3, 'end']);
    expect(connect).toHaveBeenCalledOnce();
  });

  it('H21l: a later listener asks again, so a second answer is not cut off', async () => {
    const { open, connect, listen, starts } = setUp();
    connect.mockImplementation(finishedAt(2));
    await open();
    expect((await listen(0)).events).toEqual([1, 2, 'end']);
    expect((await listen(2)).events).toEqual(['end']);

    connect.mockImplementation(finishedAt(4));
    expect((await listen(2)).events).toEqual([3, 4, 'end']);
    expect(starts()).toEqual([undefined, '0', '2', '2']);
  });

  it('H21l: no failover, new page or online event reconnects without a listener', async () => {
    const goOnline = stubOnline();
    const { open, listen, main, pass, starts } = setUp();
    await listen(0);
    const second = await open();
    main().end();
    await pass(3000);
    expect(second.feed.getSnapshot()).toMatchObject({ status: 'ready', isLeader: true });

    const third = await open();
    second.crash();
    await pass(1000);
    goOnline();
    await pass(30_000);
    expect([third.feed.getSnapshot().status, starts()]).toEqual(['ready', ['0']]);

    await listen(5);
    expect(starts()).toEqual(['0', '5']);
  });

  it('H21n: a component that listens only while the feed is ready gets the stream once', async () => {
    const { feed, connect, pass } = setUp();
    connect.mockImplementation((context) => context.sleep(20).then(() => finishedAt(2)(context)));
    const events: unknown[] = [];
    let unmount: (() => void) | undefined;
    feed.subscribe(({ status }) => {
      unmount?.();
      if (status !== 'ready') return;
      unmount = feed.listen((event) => events.push(event), { onGap: () => 0 });
    });
    await pass(5000);
    expect([events, connect.mock.calls.length]).toEqual([[1, 2], 2]);
  });

  it('H21l: calls and streams reject with service-closed until reopen()', async () => {
    const { open, feed, connect, main, pass, finish } = setUp();
    connect.mockReturnValue({ send: () => 'sent' });
    await open();
    main().end();
    const stream = collect(feed.api.watch(undefined, { onRestart: vi.fn() }));
    await expect(finish(feed.api.send())).rejects.toMatchObject({ code: 'service-closed' });
    await pass(100);
    expect(stream.end).toMatchObject({ code: 'service-closed' });

    feed.reopen();
    expect(await finish(feed.api.send())).toBe('sent');
  });

  it('H21l: on an extra connection, ends only its own listeners', async () => {
    const { listen, main, extra, send } = setUp();
    const [current, late] = [await listen(5), await listen(1)];
    extra().emit(2, 2);
    extra().end();
    await send(main(), 6);
    expect([current.events, late.events]).toEqual([[6], [2, 'end']]);
  });

  it('H21l: lets a listener that is behind catch up, and one that is ahead ask', async () => {
    const { listen, main, extra, send, pass } = setUp({ compare });
    await listen(3);
    const [behind, ahead] = [await listen(1), await listen(9)];
    main().emit(4, 4);
    main().end();
    await send(extra(), 2, 3);
    expect([behind.events, ahead.events, extra().after]).toEqual([[2, 3, 4, 'end'], [], '9']);

    extra().end();
    await pass(200);
    expect(ahead.events).toEqual(['end']);
  });
});

describe('onEnd', () => {
  it('H21l: backs off if it listens again each time', async () => {
    const { feed, connect, pass } = setUp();
    connect.mockImplementation(finishedAt(3));
    const onGap = vi.fn(() => 0);
    const mount = (): unknown =>
      onGap.mock.calls.length < 100 && feed.listen(vi.fn(), { onGap, onEnd: mount });
    mount();
    await pass(20_000);
    expect([onGap.mock.calls.length, connect.mock.calls.length]).toEqual([7, 7]);
  });

  it('H21l: keeps up with one answer after another', async () => {
    const { feed, connect, pass } = setUp();
    let answers = 0;
    connect.mockImplementation((context) => finishedAt(++answers)(context));
    const mount = (): unknown =>
      answers < 10 && feed.listen(vi.fn(), { onGap: () => answers, onEnd: mount });
    mount();
    await pass(6000);
    expect(answers).toBe(10);
  });

  it('H21l: is not called once the listener has been stopped', async () => {
    const { feed, connect, pass } = setUp();
    connect.mockImplementation(finishedAt(1));
    const onEnd = vi.fn();
    const stop: () => void = feed.listen(() => stop(), { onEnd });
    await pass(1000);
    expect([connect.mock.calls.length, onEnd.mock.calls]).toEqual([1, []]);
  });

  it('must be a function', () => {
    const { feed } = setUp();
    expect(() => feed.listen(vi.fn(), { onEnd: 1 as never })).toThrow('listen(): onEnd must be');
  });
});
