import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { type SharedContext, shared } from '../../../src/features/shared/index.ts';
import { collect, emitOne, fakeTabsAndTime } from './fake-time.ts';

let lastId = 0;

/**
 * A resource whose factory greets before it resolves. Another tab leads, and `feed` is this tab's
 * handle.
 */
async function setUp() {
  const time = fakeTabsAndTime();
  const runs: SharedContext<undefined, unknown>[] = [];
  const feed = shared(
    `events-${++lastId}`,
    async (context: SharedContext) => {
      context.emit(`hello ${runs.push(context)}`);
      await context.sleep(200);
      return { run: () => runs.indexOf(context) + 1, watch: emitOne, never: () => NEVER };
    },
    { keyed: false },
  );
  const page = time.tabs.open();
  const leader = await time.finish(page.use(feed));
  const heard: unknown[] = [];
  const stop = feed.listen((event) => heard.push(event), { onGap: () => heard.push('gap') });
  const isReady = () => feed.getSnapshot().status === 'ready';
  for (let step = 0; step < 20 && !isReady(); step += 1) await time.pass(50);
  const emit = (event: unknown) => runs.at(-1)?.emit(event);
  return { ...time, feed, page, leader, runs, heard, stop, emit };
}

const NEVER = new Promise<never>(() => undefined);

describe('listen()', () => {
  it('H14: gets what a factory emits before it resolves, after a reconnect and a failover', async () => {
    const { runs, page, heard, pass } = await setUp();
    runs[0]?.fail(new Error('Dropped'));
    await pass(1000);
    page.close();
    await pass(1000);
    expect(heard).toEqual(['gap', 'hello 2', 'gap', 'hello 3']);
  });

  it('H15: calls onGap before the first event of the leader that follows a crash', async () => {
    const { page, heard, pass } = await setUp();
    page.crash();
    await pass(3000);
    expect(heard).toEqual(['gap', 'hello 2']);
  });

  it('H1: opens the resource, and keeps it open until it is stopped', async () => {
    const { pass } = fakeTabsAndTime();
    const log: unknown[] = [];
    const feed = shared(
      `events-${++lastId}`,
      ({ emit }) => {
        emit('first');
        return () => log.push('closed');
      },
      { keyed: false },
    );
    const stop = feed.listen((event) => log.push(event));
    await pass(60_000);
    stop();
    expect(log).toEqual(['first']);
    await pass(1500);
    expect(log).toEqual(['first', 'closed']);
  });

  it('H14: a listener that throws is reported, and affects no other', async () => {
    const { feed, leader, heard, emit, pass } = await setUp();
    const error = new Error('Broken');
    const reported: unknown[] = [];
    const defer = queueMicrotask;
    vi.stubGlobal('queueMicrotask', (task: () => void) =>
      Promise.resolve()
        .then(task)
        .catch((thrown) => reported.push(thrown)),
    );
    onTestFinished(() => void vi.stubGlobal('queueMicrotask', defer));
    const later: unknown[] = [];
    for (const handle of [leader, feed]) {
      handle.listen(() => {
        throw error;
      });
      handle.listen((event) => later.push(event));
    }
    emit(1);
    emit(2);
    await pass(100);
    expect([heard, later, reported]).toEqual([[1, 2], [1, 2, 1, 2], Array(4).fill(error)]);
  });

  it('rejects invalid arguments', async () => {
    const { feed } = await setUp();
    expect(() => feed.listen(null as never)).toThrow('listen(): listener must be a function');
    expect(() => feed.listen(() => 0, { ongap: 1 } as never)).toThrow('ongap');
  });
});

describe('emit()', () => {
  it("H14: sends a copy, which neither the factory nor the leader's listeners can change", async () => {
    const { leader, heard, emit, pass } = await setUp();
    const event = [1];
    leader.listen((copy) => (copy as number[]).push(2));
    emit(event);
    event.push(3);
    await pass(100);
    expect([heard, event]).toEqual([[[1]], [1, 3]]);
  });

  it('throws for an event that cannot be cloned, which is not a gap', async () => {
    const { heard, emit, pass } = await setUp();
    expect(() => emit({ reply: () => undefined })).toThrow(
      expect.objectContaining({
        message: expect.stringMatching(/^emit\(\): event\.reply/),
        cause: expect.objectContaining({ name: 'DataCloneError' }),
      }),
    );
    emit('next');
    await pass(100);
    expect(heard).toEqual(['next']);
  });

  it('throws for an event that is nested too deeply to copy, which is not a gap', async () => {
    const { heard, emit, pass } = await setUp();
    // Reading a clone needs more stack than writing it, so some of these depths fail only on
    // reading.
    const depths = Array.from({ length: 12 }, (_, step) => Math.round(500 * 1.5 ** step));
    const accepted = depths.filter((depth) => {
      try {
        emit([depth, Array.from({ length: depth }).reduce((inner) => [inner], [])]);
        return true;
      } catch (error) {
        expect((error as Error).message).toMatch(/^emit\(\): /);
        return false;
      }
    });
    emit(['next']);
    await pass(100);
    expect(accepted.length).toBeLessThan(depths.length);
    expect(heard.map((event) => (event as unknown[])[0])).toEqual([...accepted, 'next']);
  });

  it('H14: is ignored once its signal has aborted', async () => {
    const { runs, heard, pass } = await setUp();
    runs[0]?.fail(new Error('Dropped'));
    await pass(1000);
    runs[0]?.emit('late');
    await pass(100);
    expect(heard).toEqual(['gap', 'hello 2']);
  });
});

describe('reopen()', () => {
  it('H16: with force, replaces an open resource, and the next call goes to the new one', async () => {
    const { feed, runs, heard, warn, finish, pass } = await setUp();
    const running = feed.api.never().catch(({ code }) => code);
    const stream = collect(feed.api.watch(undefined, { onRestart: () => undefined }));
    await pass(100);
    feed.reopen({ force: true });
    expect(await finish(feed.api.run())).toBe(2);
    await pass(100);
    expect(await running).toBe('interrupted');
    expect(stream).toEqual({ items: [1, 1], end: undefined });
    expect(runs.map(({ signal }) => signal.aborted)).toEqual([true, false]);
    expect(heard).toEqual(['gap', 'hello 2']);
    expect(warn).not.toHaveBeenCalled();
  });

  it('H16: with force, opens a stopped resource once', async () => {
    const { feed, runs, pass } = await setUp();
    runs[0]?.fail(new Error('Unauthorized'), { retry: false });
    await pass(100);
    feed.reopen({ force: true });
    await pass(1000);
    expect([runs.length, feed.getSnapshot().status]).toEqual([2, 'ready']);
  });

  it('H16: with force, works in a tab that does not use the resource yet', async () => {
    const { feed, runs, stop, pass } = await setUp();
    stop();
    await pass(2000);
    feed.reopen({ force: true });
    feed.reopen();
    await pass(1000);
    expect(runs).toHaveLength(2);
  });

  it('can be a callback, but rejects an invalid force', async () => {
    const { feed, runs, pass } = await setUp();
    const onClick: (event: Event) => void = feed.reopen;
    onClick(new Event('click'));
    await pass(1000);
    expect(runs).toHaveLength(1);
    expect(() => feed.reopen({ force: 'yes' as never })).toThrow('reopen(): force must be');
  });
});

it('H1: a closing tab rejects its streams only in a later task, which an unloading page never runs', async () => {
  const { tabs, feed, finish, pass } = await setUp();
  const page = tabs.open();
  const stream = collect((await finish(page.use(feed))).api.watch());
  await pass(100);
  page.close();
  for (let turn = 0; turn < 100; turn += 1) await null;
  expect(stream.end).toBeUndefined();
  await pass(100);
  expect(stream.end).toMatchObject({ code: 'left' });
});
