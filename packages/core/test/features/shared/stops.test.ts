import { describe, expect, it, vi } from 'vitest';
import { type FeedContext, shared, sharedFeed } from '../../../src/features/shared/index.ts';
import { fakeTabsAndTime, stubOnline } from './fake-time.ts';

/** A leader in another tab, and a server that checks the login with which an attempt began. */
async function setUp(kind: 'shared' | 'sharedFeed') {
  const time = fakeTabsAndTime();
  const server = { answer: 200, delayMs: 20, runs: [] as FeedContext[] };
  async function connect(context: FeedContext) {
    const { answer, delayMs } = server;
    server.runs.push(context);
    await context.sleep(delayMs);
    if (answer !== 200) context.fail(new Error(`${answer}`), { retry: answer !== 401 });
    context.signal.throwIfAborted();
    return { ping: () => 'pong' };
  }

  const define = (kind === 'shared' ? shared : sharedFeed) as typeof sharedFeed;
  const byKey = define(crypto.randomUUID(), connect, { keyed: true });
  const resource = byKey('ada');
  const tab = time.tabs.open();
  const leader = await time.finish(tab.use(resource));
  const run = () => server.runs.at(-1) as FeedContext;

  async function listen(handle = resource) {
    const heard: unknown[] = [];
    const stop = handle.listen((event) => heard.push(event), {
      onError: ({ cause }) => heard.push(Object(cause).message),
    });
    await time.pass(1000);
    return { heard, stop };
  }

  async function refuse(answer = 401): Promise<void> {
    server.answer = answer;
    run().fail(new Error(`${answer}`), { retry: answer !== 401 });
    await time.pass(100);
  }

  return { ...time, server, byKey, resource, tab, leader, run, listen, refuse };
}

describe.each(['shared', 'sharedFeed'] as const)('a stop of %s()', (kind) => {
  it('H10a: reaches each listener once, after its events, and the listener stays', async () => {
    const { server, resource, tab, leader, run, listen, refuse, pass } = await setUp(kind);
    const [local, remote] = [await listen(leader), await listen()];
    run().emit('last', 1);
    await refuse();
    for (const { heard } of [local, remote]) expect(heard).toEqual(['last', '401']);

    tab.crash();
    await pass(3000);
    expect((await listen()).heard).toEqual(['401']);

    server.answer = 200;
    resource.reopen();
    await pass(500);
    run().emit('next', 2);
    await refuse();
    expect(remote.heard).toEqual(['last', '401', 'next', '401']);
  });

  it('H10a: is logged by a listener without onError', async () => {
    const { leader, refuse, warn, pass } = await setUp(kind);
    await refuse();
    warn.mockClear();
    leader.listen(vi.fn());
    await pass(500);
    expect(warn.mock.calls).toMatchObject([['[doyen]', { code: 'resource-failed' }]]);
  });

  it('H10a: backs off if onError listens again', async () => {
    const { server, resource, refuse, pass } = await setUp(kind);
    let errors = 0;
    const mount = (): void => {
      const stop = resource.listen(vi.fn(), {
        onError() {
          stop();
          if (++errors < 100) mount();
        },
      });
    };
    mount();
    await pass(1000);
    await refuse();
    await pass(20_000);
    expect([errors, server.runs.length]).toEqual([6, 1]);
  });

  it('H10a: backs off if onError calls reopen()', async () => {
    const { server, resource, refuse, pass } = await setUp(kind);
    resource.listen(vi.fn(), { onError: () => resource.reopen() });
    await pass(1000);
    await refuse();
    await pass(20_000);
    expect(server.runs).toHaveLength(7);
  });

  it('H10a: is not reported late if it has ended during the backoff', async () => {
    const { server, resource, listen, refuse, pass } = await setUp(kind);
    await listen();
    await refuse();
    const onError = vi.fn();
    resource.listen(vi.fn(), { onError });
    await pass(50);
    server.answer = 200;
    resource.reopen();
    await pass(2000);
    expect(onError).not.toHaveBeenCalled();
  });

  it('H10b: is retried by a new page, which never sees the old error', async () => {
    const { server, resource, listen, refuse } = await setUp(kind);
    await refuse();
    server.answer = 200;

    const statuses = new Set<string>();
    resource.subscribe(({ status }) => statuses.add(status));
    const call = resource.api.ping();
    const { heard } = await listen();
    expect([await call, heard, [...statuses]]).toEqual(['pong', [], ['connecting', 'ready']]);
  });

  it('H10b: is retried only at the first use of a key, so a kick stays', async () => {
    const { server, listen, refuse, pass } = await setUp(kind);
    await refuse();
    for (let visit = 0; visit < 3; visit += 1) {
      const { heard, stop } = await listen();
      stop();
      await pass(2000);
      expect([heard, server.runs.length]).toEqual([['401'], 2]);
    }
  });

  it.each(['an outage', 'a forced reopen'])(
    'H10b: is not inherited from an attempt with the old login, after %s',
    async (cause) => {
      const { server, resource, leader, listen, refuse, pass } = await setUp(kind);
      if (cause === 'an outage') await refuse(503);
      else leader.reopen({ force: true });
      Object.assign(server, { answer: 401, delayMs: 2000 });
      await pass(700);

      Object.assign(server, { answer: 200, delayMs: 20 });
      const { heard } = await listen();
      await pass(2000);
      expect([heard, resource.getSnapshot().status, server.runs.length]).toEqual([[], 'ready', 3]);
    },
  );

  it.each([
    { openMs: 500, outcome: 'is retried once', statuses: ['ready', 'error'] },
    { openMs: 2500, outcome: 'stays', statuses: ['error', 'error'] },
  ])(
    'H10b: $outcome if a page arrived during an attempt that was then open for $openMs ms',
    async ({ openMs, statuses }) => {
      const { server, resource, leader, run, listen, pass } = await setUp(kind);
      server.delayMs = 1500;
      leader.reopen({ force: true });
      await pass(500);

      server.delayMs = 20;
      await listen();
      await pass(openMs);
      expect([resource.getSnapshot().status, server.runs.length]).toEqual(['ready', 2]);

      // A WebSocket server has to accept a connection before it can refuse it with a close code.
      for (const status of statuses) {
        run().fail(new Error('4401'), { retry: false });
        await pass(500);
        expect(resource.getSnapshot().status).toBe(status);
      }
    },
  );

  it('H10b: is not retried by the page whose own first attempt was refused', async () => {
    const { server, byKey, listen } = await setUp(kind);
    server.answer = 401;
    expect((await listen(byKey('bob'))).heard).toEqual(['401']);
    expect(server.runs.map(({ key }) => key)).toEqual(['ada', 'bob']);
  });
});

it('H10b: a key stays used after its resource has been garbage collected', async () => {
  const { tabs, server, byKey, listen, pass, finish } = await setUp('shared');
  server.answer = 401;
  await finish(tabs.open().use(byKey('bob')));
  const first = byKey('bob');
  (await listen(first)).stop();
  await pass(2000);

  const collected = vi.spyOn(WeakRef.prototype, 'deref').mockReturnValue(undefined);
  const second = byKey('bob');
  collected.mockRestore();
  await listen(second);
  expect(second).not.toBe(first);
  expect(server.runs.map(({ key }) => key)).toEqual(['ada', 'bob', 'bob']);
});

it('H10b: a new page skips a backoff', async () => {
  const { server, resource, listen, refuse, pass } = await setUp('shared');
  await refuse(503);
  await pass(10_000);
  server.answer = 200;
  await listen();
  expect(resource.getSnapshot().status).toBe('ready');
});

it('H21m: neither a new page nor the online event replaces an open shared()', async () => {
  const goOnline = stubOnline();
  const { server, listen, pass } = await setUp('shared');
  await listen();
  goOnline();
  await pass(30_000);
  expect(server.runs).toHaveLength(1);
});
