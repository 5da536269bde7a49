import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { withResolvers } from '../../../../src/base/promise.ts';
import {
  type DoyenError,
  type Shared,
  type SharedContext,
  shared,
  type TopicContext,
  type TopicHandler,
} from '../../../../src/features/shared/index.ts';
import { fakeTabsAndTime } from '../fake-time.ts';

/** A server that takes 500 ms to confirm a join, and three tabs, of which `first` leads. */
async function setUp(handler?: TopicHandler) {
  const time = fakeTabsAndTime();
  /** What the server has been told, in order. */
  const requests: string[] = [];
  const refused = new Set<string>();
  const connections: SharedContext[] = [];
  /** Each topic's latest run. */
  const runs: Record<string, TopicContext> = {};
  const join: TopicHandler = async ({ topic, signal }) => {
    requests.push(`join ${topic}`);
    signal.onabort = () => requests.push(`leave ${topic}`);
    await new Promise((resolve) => setTimeout(resolve, 500));
    if (refused.has(topic)) throw new Error('Forbidden');
    requests.push(`joined ${topic}`);
  };
  const chat = shared(
    crypto.randomUUID(),
    (context: SharedContext) => {
      connections.push(context);
      context.onTopic((run) => {
        runs[run.topic] = run;
        return (handler ?? join)(run);
      });
    },
    { keyed: false, openTimeoutMs: 5000 },
  );
  async function open() {
    const page = time.tabs.open();
    return { ...page, chat: await time.finish(page.use(chat)) };
  }
  const [first, second, third] = [await open(), await open(), await open()];
  const run = (topic: string) => runs[topic] as TopicContext;
  const connection = () => connections.at(-1) as SharedContext;
  async function until(isMet: () => boolean): Promise<void> {
    for (let step = 0; step < 1000 && !isMet(); step += 1) await time.pass(50);
    expect(isMet()).toBe(true);
  }
  return { ...time, until, first, second, third, requests, refused, connections, connection, run };
}

/** Records events, `'gap'`, and the code of each error. */
function listen({ chat }: { chat: Pick<Shared<unknown, unknown>, 'listen'> }, topic?: string) {
  const heard: unknown[] = [];
  const errors: DoyenError[] = [];
  const stop = chat.listen((event) => heard.push(event), {
    topic,
    onGap: () => heard.push('gap'),
    onError: (error) => errors.push(error) && heard.push(error.code),
  });
  return { heard, errors, stop };
}

describe('a topic', () => {
  it('H20: is subscribed once, and its events reach only its listeners', async () => {
    const { first, second, third, requests, run, connection, pass } = await setUp();
    const [a1, a2, a3] = [listen(first, 'a'), listen(second, 'a'), listen(second, 'a')];
    const [b, plain] = [listen(third, 'b'), listen(third)];
    await pass(1000);
    run('a').emit(1);
    run('b').emit(2);
    connection().emit(3);
    await pass(250);
    expect(requests.toSorted()).toEqual(['join a', 'join b', 'joined a', 'joined b']);
    for (const { heard } of [a1, a2, a3]) expect(heard).toEqual(['gap', 1]);
    expect(b.heard).toEqual(['gap', 2]);
    expect(plain.heard).toEqual([3]);
  });

  it.each(['stops', 'closes', 'crashes'] as const)(
    'H20: is left only when its last listener %s',
    async (how) => {
      const { second, third, requests, run, pass } = await setUp();
      const tabs = [second, third].map((tab) => ({ ...tab, ...listen(tab, 'a') }));
      const end = ({ stop, close, crash }: (typeof tabs)[number]) =>
        ({ stops: stop, closes: close, crashes: crash })[how]();
      await pass(1000);
      end(tabs[0] as never);
      await pass(1000);
      run('a').emit(1);
      await pass(250);
      expect(tabs.map(({ heard }) => heard)).toEqual([['gap'], ['gap', 1]]);
      expect(requests).toEqual(['join a', 'joined a']);
      end(tabs[1] as never);
      await pass(1000);
      expect(requests).toEqual(['join a', 'joined a', 'leave a']);
    },
  );

  it('H20: is left only after its join has been confirmed', async () => {
    const { second, requests, pass } = await setUp();
    const { stop, heard } = listen(second, 'a');
    await pass(250);
    stop();
    await pass(1000);
    expect(requests).toEqual(['join a', 'joined a', 'leave a']);
    expect(heard).toEqual([]);
  });

  it('H20: keeps its run if a listener returns during the join', async () => {
    const confirmed = withResolvers<void>();
    const handler = vi.fn(() => confirmed.promise);
    const { second, run, pass } = await setUp(handler);
    const { stop } = listen(second, 'a');
    await pass(250);
    stop();
    await pass(250);
    const { heard } = listen(second, 'a');
    await pass(250);
    confirmed.resolve();
    await pass(250);
    expect(heard).toEqual(['gap']);
    expect(handler).toHaveBeenCalledOnce();
    expect(run('a').signal.aborted).toBe(false);
  });

  it('H20: is left before it is joined again, and ignores the earlier run', async () => {
    const { second, requests, run, pass } = await setUp();
    const { stop } = listen(second, 'a');
    await pass(1000);
    const earlier = run('a');
    stop();
    const { heard } = listen(second, 'a');
    await pass(1000);
    earlier.emit(1);
    earlier.fail(new Error('Late'));
    await pass(250);
    expect(requests).toEqual(['join a', 'joined a', 'leave a', 'join a', 'joined a']);
    expect(heard).toEqual(['gap']);
  });

  it('H20: is left after openTimeoutMs if its join is never confirmed', async () => {
    const handler = vi.fn(() => new Promise(() => undefined));
    const { second, run, pass } = await setUp(handler);
    const { stop } = listen(second, 'a');
    await pass(250);
    stop();
    await pass(4000);
    expect(run('a').signal.aborted).toBe(false);
    await pass(20_000);
    expect(run('a').signal.aborted).toBe(true);
    expect(handler).toHaveBeenCalledOnce();
  });

  it('H20: ends immediately with its connection, even during the join', async () => {
    const { second, run, connection, pass } = await setUp();
    listen(second, 'a');
    await pass(250);
    connection().fail(new Error('Dropped'));
    expect(run('a').signal.aborted).toBe(true);
  });

  it("H20: runs the handler's cleanup function", async () => {
    const cleanUp = vi.fn();
    const { second, pass } = await setUp(() => cleanUp);
    const { stop } = listen(second, 'a');
    await pass(250);
    expect(cleanUp).not.toHaveBeenCalled();
    stop();
    await pass(250);
    expect(cleanUp).toHaveBeenCalledOnce();
  });

  it.each(['times out', 'is reopened'])(
    "H20: keeps a late cleanup function from ending the next run's subscription when it %s",
    async (how) => {
      const slow = withResolvers<() => void>();
      const cleanUp = vi.fn();
      const handler = vi.fn().mockReturnValueOnce(slow.promise);
      const { second, pass, until } = await setUp(handler);
      const { heard, stop } = listen(second, 'a');
      await until(() => handler.mock.calls.length === 1);
      if (how === 'is reopened') second.chat.reopen({ force: true });
      await until(() => heard.includes('gap'));
      slow.resolve(cleanUp);
      await pass(250);
      expect(cleanUp).not.toHaveBeenCalled();
      stop();
      await until(() => cleanUp.mock.calls.length === 1);
    },
  );

  it('H20: keeps a keyed resource open by itself, and belongs to one key', async () => {
    const { pass } = fakeTabsAndTime();
    const chat = shared(
      crypto.randomUUID(),
      ({ key, onTopic }) => onTopic(({ topic, emit }) => emit(`${key} in ${topic}`)),
      { keyed: true },
    );
    const [ada, leo] = [listen({ chat: chat('ada') }, ''), listen({ chat: chat('leo') }, 'a')];
    await pass(60_000);
    expect([ada.heard, leo.heard]).toEqual([
      ['gap', 'ada in '],
      ['gap', 'leo in a'],
    ]);
  });

  it('H20: has no timer while it is idle', async () => {
    const { second, pass } = await setUp();
    listen(second, 'a');
    await pass(5000);
    const timerCount = vi.getTimerCount();
    const others = Array.from({ length: 100 }, (_, index) => listen(second, `${index}`));
    await pass(5000);
    expect(others.map(({ heard }) => heard)).toEqual(others.map(() => ['gap']));
    expect(vi.getTimerCount()).toBeLessThan(timerCount + 5);
  });
});

describe("a topic's listener", () => {
  it('H20a: gets a gap once the handler has resolved, and then copies of the held events', async () => {
    const { first, second, run, pass } = await setUp();
    const listeners = [listen(first, 'a'), listen(second, 'a')];
    await pass(250);
    const event = { n: 1 };
    run('a').emit(event);
    event.n = 2;
    run('a').emit(event);
    expect(() => run('a').emit({ run })).toThrow(/emit\(\): event\.run/);
    await pass(150);
    for (const { heard } of listeners) expect(heard).toEqual([]);
    await pass(1000);
    for (const { heard } of listeners) expect(heard).toEqual(['gap', { n: 1 }, { n: 2 }]);
  });

  it('H20a: gets only the latest of too many held events', async () => {
    const padding = 'x'.repeat(1024 * 1024);
    const { second, pass } = await setUp(({ emit }) => {
      for (let n = 1; n <= 40; n += 1) emit({ n, padding });
    });
    const { heard } = listen(second, 'a');
    await pass(2000);
    const [gap, ...numbers] = heard.map((event) => Object(event).n ?? event);
    expect(gap).toBe('gap');
    expect(numbers.length).toBeGreaterThan(4);
    expect(numbers.length).toBeLessThan(20);
    expect(numbers).toEqual(numbers.map((_, index) => 41 - numbers.length + index));
  });

  it('H20a: gets a gap when it comes later, without a new run or a gap for the others', async () => {
    const { second, third, requests, run, pass } = await setUp();
    const early = listen(second, 'a');
    await pass(1000);
    run('a').emit(1);
    const late = listen(third, 'a');
    await pass(250);
    run('a').emit(2);
    await pass(250);
    expect(early.heard).toEqual(['gap', 1, 2]);
    expect(late.heard).toEqual(['gap', 2]);
    expect(requests).toEqual(['join a', 'joined a']);
  });

  it.each(['drops', 'is reopened', 'is refused', 'closes', 'crashes'] as const)(
    'H20a: gets one gap, after the new join, when the connection %s',
    async (fault) => {
      const { first, second, third, requests, run, connection, pass } = await setUp();
      const listeners = [listen(second, 'a'), listen(third, 'a')];
      third.chat.listen(() => undefined, { topic: 'a', onGap: () => requests.push('fetch') });
      await pass(1000);
      requests.length = 0;
      if (fault === 'drops') connection().fail(new Error('Dropped'));
      else if (fault === 'is reopened') second.chat.reopen({ force: true });
      else if (fault === 'is refused') connection().fail(new Error('Expired'), { retry: false });
      else first[fault === 'closes' ? 'close' : 'crash']();
      await pass(120_000);
      second.chat.reopen();
      await pass(2000);
      run('a').emit(1);
      await pass(250);
      expect(requests.filter((it) => it !== 'leave a')).toEqual(['join a', 'joined a', 'fetch']);
      const errors = fault === 'is refused' ? ['resource-failed'] : [];
      for (const { heard } of listeners) expect(heard).toEqual(['gap', ...errors, 'gap', 1]);
    },
  );

  it('H20a: gets a gap after falling 32 MiB behind, and stays subscribed', async () => {
    const { second, requests, run, pass } = await setUp();
    const { heard } = listen(second, 'a');
    await pass(1000);
    const padding = 'x'.repeat(1024 * 1024);
    for (let n = 1; n <= 50; n += 1) run('a').emit({ n, padding });
    await pass(3000);
    run('a').emit({ n: 51 });
    await pass(250);
    const numbers = heard.map((event) => Object(event).n ?? event);
    const before = numbers.slice(1, -2);
    expect(before.length).toBeLessThan(40);
    expect(numbers).toEqual(['gap', ...before.map((_, index) => index + 1), 'gap', 51]);
    expect(requests).toEqual(['join a', 'joined a']);
  });

  it('H20a: gets all of a burst', async () => {
    const { second, run, pass } = await setUp();
    const { heard } = listen(second, 'a');
    await pass(1000);
    const numbers = Array.from({ length: 20_000 }, (_, index) => index);
    for (const n of numbers) run('a').emit(n);
    await pass(3000);
    expect(heard).toEqual(['gap', ...numbers]);
  });

  it('H20a: gets nothing after it has stopped', async () => {
    const { second, run, pass } = await setUp();
    const heard: unknown[] = [];
    const stop = second.chat.listen((event) => heard.push(event) && stop(), { topic: 'a' });
    await pass(1000);
    for (const n of [1, 2, 3]) run('a').emit(n);
    await pass(250);
    expect(heard).toEqual([1]);
  });

  it('H20a: carries on after its callbacks have thrown', async () => {
    const { second, run, pass } = await setUp();
    const uncaught: unknown[] = [];
    const { queueMicrotask } = globalThis;
    onTestFinished(() => void vi.unstubAllGlobals());
    vi.stubGlobal('queueMicrotask', (callback: () => void) =>
      queueMicrotask(() => {
        try {
          callback();
        } catch (error) {
          uncaught.push(error);
        }
      }),
    );
    const raise = (value: unknown) => {
      throw value;
    };
    second.chat.listen(raise, {
      topic: 'a',
      onGap: () => raise('gap'),
      onError: () => raise('error'),
    });
    await pass(1000);
    run('a').emit(1);
    run('a').fail(new Error('Kicked'));
    await pass(2000);
    run('a').emit(2);
    await pass(250);
    expect(uncaught).toEqual(['gap', 1, 'error', 'gap', 2]);
  });
});

describe('a topic that fails', () => {
  it('H20b: is retried with backoff for all tabs together, and disturbs nothing else', async () => {
    const { first, second, third, requests, refused, connections, run, pass } = await setUp();
    refused.add('secret');
    const listeners = [first, second, third].map((tab) => listen(tab, 'secret'));
    const other = listen(second, 'a');
    await pass(30_000);
    const attempts = requests.filter((request) => request === 'join secret').length;
    expect(attempts).toBeGreaterThan(4);
    expect(attempts).toBeLessThan(9);
    expect(listeners[1]?.errors[0]).toMatchObject({
      code: 'resource-failed',
      message: expect.stringMatching(/^Topic "secret" of shared\(.*\) failed: .*Forbidden/),
      cause: { message: 'Forbidden' },
    });
    refused.clear();
    await pass(14_000);
    run('secret').emit(1);
    await pass(250);
    for (const { heard, errors } of listeners)
      expect(heard).toEqual([...errors.map(() => 'resource-failed'), 'gap', 1]);
    expect(other.heard).toEqual(['gap']);
    expect(connections).toHaveLength(1);
    expect(third.chat.getSnapshot().status).toBe('ready');
  });

  it('H20b: delivers what came before fail(), and is left before it is joined again', async () => {
    const { second, requests, run, pass } = await setUp();
    const { heard } = listen(second, 'a');
    await pass(1000);
    run('a').emit(1);
    run('a').fail(new Error('Kicked'));
    await pass(2000);
    expect(heard).toEqual(['gap', 1, 'resource-failed', 'gap']);
    expect(requests).toEqual(['join a', 'joined a', 'leave a', 'join a', 'joined a']);
  });

  it('H20b: tells a later listener, and is not retried once nobody listens', async () => {
    const { second, third, requests, refused, pass, until } = await setUp();
    refused.add('a');
    const early = listen(second, 'a');
    await until(() => early.errors.length === 4);
    const late = listen(third, 'a');
    await pass(1000);
    expect(late.heard).toEqual(['resource-failed']);
    early.stop();
    late.stop();
    await pass(30_000);
    expect(requests.filter((request) => request === 'join a')).toHaveLength(4);
  });

  it('H20b: is tried again immediately for a new first listener', async () => {
    const { second, refused, pass, until } = await setUp();
    refused.add('a');
    const { errors, stop } = listen(second, 'a');
    await until(() => errors.length === 5);
    refused.clear();
    stop();
    const { heard } = listen(second, 'a');
    await pass(1000);
    expect(heard).toEqual(['gap']);
  });

  it('H20b: includes a handler that never resolves', async () => {
    const handler = vi.fn().mockReturnValueOnce(new Promise(() => undefined));
    const { second, pass } = await setUp(handler);
    const { heard, errors } = listen(second, 'a');
    await pass(7000);
    expect(heard).toEqual(['timeout', 'gap']);
    expect(errors[0]?.message).toMatch(/did not resolve within 5 s.*openTimeoutMs/);
  });

  it('H20b: is logged without onError, once until it has recovered', async () => {
    const { second, refused, run, warn, pass } = await setUp();
    refused.add('a');
    second.chat.listen(() => undefined, { topic: 'a' });
    await pass(30_000);
    expect(warn.mock.calls.map(String)).toEqual([expect.stringMatching(/Topic "a".*Forbidden/)]);
    refused.clear();
    await pass(14_000);
    run('a').fail(new Error('Forbidden'));
    await pass(250);
    expect(warn).toHaveBeenCalledTimes(2);
  });
});

describe('bad input', () => {
  it('H20b: says that the factory has not called onTopic()', async () => {
    const { pass } = fakeTabsAndTime();
    const { errors } = listen(
      { chat: shared(crypto.randomUUID(), () => undefined, { keyed: false }) },
      'a',
    );
    await pass(500);
    expect(errors[0]).toMatchObject({
      code: 'not-found',
      message: expect.stringContaining('has not called onTopic()'),
    });
  });

  it('rejects a topic that is not a string, and an invalid or second handler', async () => {
    const { second, connection } = await setUp();
    for (const topic of [42, null, ['a']])
      expect(() => listen(second, topic as never)).toThrow(/topic must be a string/);
    expect(() => listen(second, 42 as never)).toThrow(TypeError);
    expect(() => connection().onTopic(42 as never)).toThrow(TypeError);
    expect(() => connection().onTopic(() => undefined)).toThrow(/called twice/);
  });
});
