// @vitest-environment jsdom
import type { DoyenNode, Term } from '@doyen/core';
import { service } from '@doyen/core/service';
import { type SharedContext, shared } from '@doyen/core/shared';
import { join } from '@doyen/core/tabs';
import { type FakeTabs, fakeTabs } from '@doyen/core/testing';
import {
  useIsLeader,
  useLead,
  useLeader,
  useListen,
  useMembers,
  useNode,
  useNodeStatus,
  useService,
  useShared,
} from '@doyen/react';
import { act, cleanup, configure, render, renderHook, waitFor } from '@testing-library/react';
import { createElement, useEffect } from 'react';
import { renderToString } from 'react-dom/server';
import {
  afterEach,
  beforeEach,
  describe,
  expect,
  expectTypeOf,
  onTestFinished,
  test,
  vi,
} from 'vitest';
import type { TabsEngine } from '../../core/src/engines/tabs/engine.ts';

configure({ asyncUtilTimeout: 10_000, reactStrictMode: true });

const opened = vi.fn();
const inbox = shared(
  'inbox',
  ({ key, publish, signal }) => {
    opened(signal);
    publish(`mail for ${key}`);
    return { owner: () => key };
  },
  { keyed: true, initial: '', idleTimeoutMs: 10 },
);

let tabs: FakeTabs;
beforeEach(() => {
  opened.mockClear();
  tabs = fakeTabs();
  return tabs.close;
});
afterEach(cleanup);

const cluster = 'hooks';
const fail = (node: DoyenNode | null) =>
  act(() => (node?.engine as TabsEngine | undefined)?.onFailure('storage-cleared', 'Cleared.'));

async function lead(): Promise<DoyenNode> {
  const node = await join({ cluster });
  await node.leadership.waitForLeader();
  return node;
}

describe('useShared()', () => {
  test('H1: can be called from the first render, opens once and closes after unmounting', async () => {
    const { result, unmount } = renderHook(() => useShared(inbox('ann')));
    const { api, status, value } = result.current;
    expectTypeOf(value).toEqualTypeOf<string>();
    expect(status).toBe('connecting');
    expect(await act(async () => api.owner())).toBe('ann');
    await waitFor(() => expect(result.current.status).toBe('ready'));
    expect(result.current.api === api).toBe(true);
    expect(opened).toHaveBeenCalledOnce();
    unmount();
    await waitFor(() => expect(opened.mock.lastCall?.[0].aborted).toBe(true));
  });

  test('H1: server rendering shows the initial snapshot', () => {
    expect(renderToString(createElement(() => useShared(inbox('ann')).status))).toBe('connecting');
  });

  test("no render shows a new user the previous user's value", async () => {
    await tabs.open().use(inbox('ann'));
    const seen = new Set<string>();
    const { rerender } = renderHook(
      (user) => seen.add(`${user}: ${useShared(inbox(user)).value}`),
      { initialProps: 'ann' },
    );
    await waitFor(() => expect(seen).toContain('ann: mail for ann'));
    rerender('bob');
    await waitFor(() => expect(seen).toContain('bob: mail for bob'));
    expect([...seen]).toEqual(['ann: ', 'ann: mail for ann', 'bob: ', 'bob: mail for bob']);
  });

  test('is idle without a resource, and closes the resource at logout', async () => {
    const { result, rerender } = renderHook((user) => useShared(user ? inbox(user) : null), {
      initialProps: '',
    });
    const idle = { status: 'idle', api: null, value: undefined };
    expect(result.current).toMatchObject(idle);
    rerender('ann');
    await waitFor(() => expect(result.current.value).toBe('mail for ann'));
    const { status, api } = result.current;
    expectTypeOf<null>().toExtend<typeof api>();
    if (status !== 'idle') expectTypeOf(api.owner).returns.toEqualTypeOf<Promise<string>>();
    rerender('');
    expect(result.current).toMatchObject(idle);
    await waitFor(() => expect(opened.mock.lastCall?.[0].aborted).toBe(true));
  });

  test('H10: a component can reopen a stopped resource', async () => {
    let isLoggedIn = false;
    tabs.stub(inbox, ({ fail }) => {
      if (!isLoggedIn) fail(new Error('unauthorized'), { retry: false });
      return { owner: () => 'ann' };
    });
    const { result } = renderHook(() => useShared(inbox('ann')));
    await waitFor(() => expect(result.current.status).toBe('error'));
    isLoggedIn = true;
    result.current.reopen();
    await waitFor(() => expect(result.current.status).toBe('ready'));
  });

  test('H5: a failing factory reaches the component', async () => {
    tabs.stub(inbox, () => Promise.reject(new Error('offline')));
    const { result } = renderHook(() => useShared(inbox('ann')));
    await waitFor(() => expect(result.current.error?.code).toBe('resource-failed'));
  });
});

describe('useListen()', () => {
  const emitters = new Map<string, (text: string) => void>();
  const feed = shared(
    'feed',
    ({ key, emit }: SharedContext<undefined, string>) => {
      emitters.set(key, emit);
      emit(`hello ${key}`);
    },
    { keyed: true },
  );

  test("H14: passes each event once to the latest render's listener, and follows the key", async () => {
    const heard: string[] = [];
    const { rerender } = renderHook(
      ({ user, label }) =>
        useListen(user ? feed(user) : null, (text) => {
          expectTypeOf(text).toEqualTypeOf<string>();
          heard.push(`${label}: ${text}`);
        }),
      { initialProps: { user: 'ann', label: 'a' } },
    );
    await waitFor(() => expect(heard).toHaveLength(1));
    rerender({ user: 'ann', label: 'b' });
    emitters.get('ann')?.('news');
    await waitFor(() => expect(heard).toHaveLength(2));
    rerender({ user: 'bob', label: 'c' });
    emitters.get('ann')?.('private');
    await waitFor(() => expect(heard).toHaveLength(3));
    rerender({ user: '', label: 'd' });
    await act(async () => emitters.get('bob')?.('late'));
    expect(heard).toEqual(['a: hello ann', 'b: news', 'c: hello bob']);
  });

  test('H15: reports a gap when the leader crashes', async () => {
    const other = tabs.open();
    await other.use(feed('ann'));
    const onGap = vi.fn();
    const { result } = renderHook(() => {
      useListen(feed('ann'), () => undefined, { onGap });
      return useShared(feed('ann')).status;
    });
    await waitFor(() => expect(result.current).toBe('ready'));
    other.crash();
    await waitFor(() => expect(onGap).toHaveBeenCalledOnce());
  });

  const rooms = new Map<string, (text: string) => void>();
  const chat = shared(
    'chat',
    ({ onTopic }: SharedContext<undefined, string>) =>
      onTopic(({ topic, emit, signal }) => {
        if (topic === 'secret') throw new Error('Forbidden');
        rooms.set(topic, emit);
        signal.onabort = () => rooms.delete(topic);
      }),
    { keyed: false },
  );

  test("H20: follows the topic, and keeps the old one's events from the new one's listener", async () => {
    const heard: string[] = [];
    const { rerender, unmount } = renderHook(
      (topic) =>
        useListen(chat, (text) => heard.push(`${topic}: ${text}`), {
          topic,
          onGap: () => heard.push(`${topic}: gap`),
        }),
      { initialProps: 'a' },
    );
    await waitFor(() => expect(heard).toHaveLength(1));
    rerender('a');
    rooms.get('a')?.('one');
    await waitFor(() => expect(heard).toHaveLength(2));
    rooms.get('a')?.('on its way');
    rerender('b');
    rooms.get('a')?.('late');
    await waitFor(() => expect(heard).toHaveLength(3));
    expect([...rooms.keys()]).toEqual(['b']);
    unmount();
    await waitFor(() => expect(rooms.size).toBe(0));
    expect(heard).toEqual(['a: gap', 'a: one', 'b: gap']);
  });

  test("H20b: passes a topic's error to onError, and logs it without one", async () => {
    const warn = vi.spyOn(console, 'warn').mockReturnValue();
    onTestFinished(() => warn.mockRestore());
    const onError = vi.fn();
    renderHook(() => useListen(chat, () => undefined, { topic: 'secret', onError }));
    await waitFor(() => expect(String(onError.mock.calls[0])).toContain('Forbidden'));
    expect(warn).not.toHaveBeenCalled();
    renderHook(() => useListen(chat, () => undefined, { topic: 'secret' }));
    await waitFor(() => expect(String(warn.mock.calls[0])).toContain('Forbidden'));
  });
});

describe('useNode()', () => {
  test.each([1, 2])('starts with a new node and survives a failover (run %i)', async () => {
    const other = tabs.open();
    const { id } = await other.join({ cluster });
    const { result } = renderHook(() => useLeader(useNode(cluster)));
    expect(result.current).toBeNull();
    await waitFor(() => expect(result.current?.id).toBe(id));
    other.close();
    await waitFor(() => expect(result.current?.link).toBe('self'));
  });

  test("a cluster per user never renders the previous user's node", async () => {
    const seen = new Set<string>();
    const { rerender } = renderHook(
      (user) => seen.add(`${user}: ${useNode(user)?.cluster ?? ''}`),
      { initialProps: 'ann' },
    );
    await waitFor(() => expect(seen).toContain('ann: ann'));
    rerender('bob');
    await waitFor(() => expect([...seen]).toEqual(['ann: ', 'ann: ann', 'bob: ', 'bob: bob']));
  });

  test('throws when the node fails, and joins again on the next mount', async () => {
    const { result } = renderHook(() => useNode(cluster));
    await waitFor(() => expect(result.current?.state).toBe('joined'));
    expect(() => fail(result.current)).toThrow('Cleared.');
    const next = renderHook(() => useNodeStatus(useNode(cluster)));
    await waitFor(() => expect(next.result.current).toBe('joined'));
  });
});

test('useNodeStatus() follows a node until it fails', async () => {
  const node = await join({ cluster });
  const { result } = renderHook(() => useNodeStatus(node));
  expect(result.current).toBe('joining');
  await waitFor(() => expect(result.current).toBe('joined'));
  fail(node);
  expect(result.current).toBe('failed');
});

test('useMembers() follows joins, updates and departures', async () => {
  const node = await lead();
  const { result } = renderHook(() => useMembers(node));
  const tab = tabs.open();
  const other = await act(() => tab.join({ cluster }));
  await waitFor(() => expect(result.current).toHaveLength(2));
  other.setMeta('theirs');
  await waitFor(() => expect(result.current.map(({ meta }) => meta)).toContain('theirs'));
  tab.crash();
  await waitFor(() => expect(result.current).toHaveLength(1));
  act(() => node.setMeta('mine'));
  await waitFor(() => expect(result.current[0]?.meta).toBe('mine'));
});

const answer =
  (user: string) =>
  ({ signal }: Term) => {
    opened(signal);
    return { who: () => user };
  };

function Account({ node, user, calls }: { node: DoyenNode; user: string; calls: unknown[] }) {
  const api = useService(node, 'account', answer(user));
  useEffect(() => void calls.push(api?.who()), [api, calls]);
  return null;
}

describe('useService()', () => {
  test('a new React key gets a new instance, even for calls from its first effect', async () => {
    const node = await lead();
    const calls: unknown[] = [];
    const { rerender } = render(null);
    for (const user of ['ann', 'bob']) {
      rerender(createElement(Account, { key: user, node, user, calls }));
      expect(await Promise.all(calls.splice(0))).toEqual([user, user]);
    }
    expect(opened.mock.calls.map(([signal]) => signal.aborted)).toEqual([true, false]);
  });

  test("a failover opens the latest render's factory", async () => {
    const other = tabs.open();
    await other.join({ cluster });
    const node = await join({ cluster });
    const { result, rerender } = renderHook((user) => useService(node, 'account', answer(user)), {
      initialProps: 'old',
    });
    rerender('new');
    other.close();
    expect(await result.current?.who()).toBe('new');
  });

  test('serves a component that only calls, and closes with its last provider', async () => {
    const node = await lead();
    const caller = renderHook(() => useService<{ who(): string }>(node, 'account', null));
    const provide = () => renderHook(() => useService(node, 'account', answer('ann')));
    for (const provider of [provide(), provide()]) {
      expect(await caller.result.current?.who()).toBe('ann');
      provider.unmount();
    }
    expect(opened.mock.calls.map(([signal]) => signal.aborted)).toEqual([true]);
  });

  test('closes when its signal aborts', async () => {
    const node = await lead();
    const controller = new AbortController();
    const { result } = renderHook(() =>
      useService(node, 'account', answer('ann'), { signal: controller.signal }),
    );
    await result.current?.who();
    controller.abort();
    expect(opened.mock.lastCall?.[0].aborted).toBe(true);
    await expect(result.current?.who()).rejects.toMatchObject({ code: 'service-closed' });
  });

  test('a leader that unmounts it hands over to a tab that still defines it', async () => {
    const node = await lead();
    const { unmount } = renderHook(() => useService(node, 'account', answer('here')));
    service(await tabs.open().join({ cluster }), 'account', null);
    const remote = service(await tabs.open().join({ cluster }), 'account', answer('there'));
    expect(await remote.who()).toBe('here');
    unmount();
    expect(await remote.who()).toBe('there');
  });
});

const LeaderBadge = () => String(useIsLeader(useNode(cluster)));

describe('useIsLeader() and useLead()', () => {
  test('useIsLeader() follows leadership, and is false on a server', async () => {
    const other = await lead();
    const { result } = renderHook(() => useIsLeader(useNode(cluster)));
    await waitFor(() => expect(other.members).toHaveLength(2));
    expect(result.current).toBe(false);
    await act(() => other.leave());
    await waitFor(() => expect(result.current).toBe(true));
    expect(renderToString(createElement(LeaderBadge))).toBe('false');
  });

  test('J2: useLead() runs once under StrictMode, survives renders and stops on unmount', async () => {
    const node = await lead();
    const signals: AbortSignal[] = [];
    const { rerender, unmount } = renderHook(() =>
      useLead(node, ({ signal }) => void signals.push(signal)),
    );
    await waitFor(() => expect(signals).toHaveLength(1));
    await act(async () => rerender());
    expect(signals.map(({ aborted }) => aborted)).toEqual([false]);
    unmount();
    expect(signals.map(({ aborted }) => aborted)).toEqual([true]);
  });

  test("J1: after a failure, useLead() runs the latest render's work", async () => {
    const node = await lead();
    const runs: string[] = [];
    const check = (account: string) => {
      if (runs.push(account) === 1) throw new Error('HTTP 503');
    };
    const { rerender } = renderHook((account) => useLead(node, () => check(account)), {
      initialProps: 'ann',
    });
    await waitFor(() => expect(runs).toEqual(['ann']));
    rerender('bob');
    await waitFor(() => expect(runs).toEqual(['ann', 'bob']));
  });

  test('useLead() throws for invalid work, and for an invalid option', async () => {
    const node = await lead();
    const logged = vi.spyOn(console, 'error').mockImplementation(() => undefined);
    expect(() => renderHook(() => useLead(node, 5 as never))).toThrow('useLead(): work must be');
    const mount = async () =>
      void renderHook(() => useLead(node, () => undefined, { drainMs: -1 }));
    await expect(act(mount)).rejects.toThrow('drainMs must be');
    logged.mockRestore();
  });
});
