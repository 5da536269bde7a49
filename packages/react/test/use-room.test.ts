// @vitest-environment jsdom
import { MemoryNetwork, memory, type TransportHandler } from '@doyen/core';
import { memoryStore } from '@doyen/core/store';
import {
  type RoomJoinOptions,
  useNow,
  usePresence,
  useRoom,
  useRoomProgress,
  useRoomUnreachable,
} from '@doyen/react/room';
import { joinRoom } from '@doyen/room';
import type { ActionContext } from '@doyen/room/replicated';
import { act, cleanup, configure, renderHook, waitFor } from '@testing-library/react';
import { Component, createElement, type PropsWithChildren } from 'react';
import { renderToString } from 'react-dom/server';
import { afterEach, beforeEach, expect, expectTypeOf, onTestFinished, test, vi } from 'vitest';

configure({ asyncUtilTimeout: 10_000, reactStrictMode: true });

let network: MemoryNetwork;
let cluster: string;
beforeEach(() => {
  network = new MemoryNetwork();
  cluster = crypto.randomUUID();
});
afterEach(cleanup);

const settings = () => ({
  signaling: 'ws://127.0.0.1:9/v1',
  secret: 'none',
  wrapTransport: () => memory({ network }),
});

const counterOf = (factor: number) => (options: RoomJoinOptions) =>
  joinRoom({
    ...options,
    ...settings(),
    initial: { count: 0 },
    actions: {
      add(draft, amount: number) {
        if (amount < 0) throw new Error('Negative');
        draft.count += factor * amount;
        return draft.count;
      },
    },
  });

async function mount(join = counterOf(1)) {
  const view = renderHook(() => useRoom(cluster, join));
  await waitFor(() => expect(view.result.current).not.toBeNull());
  return { ...view, latest: () => view.result.current ?? expect.fail('No room') };
}

test('infers its types from an inline join function, and does not rejoin for a new one', async () => {
  const joined = vi.fn();
  const { result, rerender } = renderHook(() =>
    useRoom(cluster, (options) => {
      joined();
      return joinRoom({
        ...options,
        ...settings(),
        initial: { names: [] as string[] },
        actions: { sit: (draft, name: string, call) => draft.names.push(name + call.from.user) },
      });
    }),
  );
  expect(result.current).toBeNull();
  await waitFor(() => expect(result.current).not.toBeNull());
  const snapshot = result.current ?? expect.fail('No room');
  expectTypeOf(snapshot.preview.names).toEqualTypeOf<readonly string[]>();
  expectTypeOf(snapshot.actions.sit).parameter(0).toEqualTypeOf<string>();
  expectTypeOf(snapshot.actions.sit).returns.toEqualTypeOf<Promise<number>>();
  rerender();
  expect(result.current).toBe(snapshot);
  expect(joined).toHaveBeenCalledOnce();
});

test('reports the progress of a download before the room is ready, and then forgets it', async () => {
  const join = (options: Partial<RoomJoinOptions>) =>
    joinRoom({
      cluster,
      ...options,
      ...settings(),
      initial: { text: 'x'.repeat(1e6) },
      actions: {},
    });
  const host = await join({});
  const whileJoining: number[] = [];
  const observer = renderHook(() => useRoomProgress(cluster));
  const { result, unmount } = renderHook(() => {
    const [room, progress] = [useRoom(cluster, join), useRoomProgress(cluster)];
    if (!room) whileJoining.push(progress);
    return room;
  });
  await waitFor(() => expect(result.current?.progress).toBe(1));
  expect(whileJoining.filter((progress) => progress > 0 && progress < 1)).not.toEqual([]);
  expect(observer.result.current).toBe(1);
  unmount();
  await waitFor(() => expect(observer.result.current).toBe(0));
  await host.node.leave();
});

test('waits for a call that was made just before it unmounted, and then leaves', async () => {
  const host = await counterOf(1)({ cluster, signal: new AbortController().signal });
  const { latest, unmount } = await mount();
  const { actions, room } = latest();
  const call = actions.add(2);
  unmount();
  expect(await call).toBe(2);
  await waitFor(() => expect(room.node.state).toBe('left'));
  await host.node.leave();
});

test('leaves after 8 s if a call stays pending', async () => {
  const { latest, unmount } = await mount();
  const { room } = latest();
  vi.spyOn(room, 'pending', 'get').mockReturnValue(1);
  const leave = vi.spyOn(room.node, 'leave');
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  unmount();
  await vi.advanceTimersByTimeAsync(7900);
  expect(leave).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(200);
  expect(leave).toHaveBeenCalled();
});

test('R35: leaves rollbacks to the room’s warning until a component reads the error', async () => {
  const { latest } = await mount();
  const listen = vi.spyOn(latest().room, 'addEventListener');
  expect([latest().preview, listen.mock.calls]).toEqual([{ count: 0 }, []]);
  expect(latest().error).toBeUndefined();
  expect(listen).toHaveBeenCalledWith('rollback', expect.any(Function));
});

test('stops showing a room that has been forgotten', async () => {
  const { result, latest } = await mount();
  await act(() => latest().room.forget());
  expect(result.current).toBeNull();
});

test('shows a call in the same render, and commits it later', async () => {
  const { latest } = await mount();
  const { actions, user } = latest();
  act(() => void actions.add(2));
  expect(latest()).toMatchObject({ value: { count: 0 }, preview: { count: 2 }, pending: 1 });
  await waitFor(() => expect(latest().pending).toBe(0));
  expect(latest()).toMatchObject({ value: { count: 2 }, status: 'connected', online: [user] });
  expect(latest().actions).toBe(actions);
});

test('reports an ignored failure as error until the next call', async () => {
  const { latest } = await mount();
  act(() => void latest().actions.add(-1));
  await waitFor(() => expect(latest().error?.message).toBe('Negative'));
  await act(() => latest().actions.add(1));
  expect(latest().error).toBeUndefined();
  await act(() => expect(latest().actions.add(-1)).rejects.toThrow('Negative'));
});

test('reports a call that a merge rejects, until it is restored, and a truncated merge', async () => {
  const { latest } = await mount();
  const rollBack = (calls: object[], isTruncated = false, changed: object[] = []) =>
    act(() =>
      latest().room.dispatchEvent(
        Object.assign(new Event('rollback'), { calls, changed, isTruncated }),
      ),
    );
  expect(latest().error).toBeUndefined();
  const call = { name: 'add', input: 1, error: new Error('Taken') };
  rollBack([{ ...call, fate: 'rejected' }]);
  rollBack([{ ...call, input: 2, fate: 'restored' }]);
  expect(latest().error).toBe(call.error);
  rollBack([{ ...call, fate: 'restored' }]);
  expect(latest().error).toBeUndefined();
  rollBack([], true);
  expect(latest().error?.message).toContain('lost');
  rollBack([], false, [{ name: 'add', input: 1, was: 1, result: 2 }]);
  expect(latest().error?.message).toContain('another result');
});

test('components share a room, which leaves after the last one unmounts', async () => {
  const [first, second] = [await mount(), await mount(counterOf(10))];
  const { room } = first.latest();
  expect(second.latest().room).toBe(room);
  first.unmount();
  expect(await act(() => second.latest().actions.add(1))).toBe(1);
  second.unmount();
  await waitFor(() => expect(room.node.state).toBe('left'));
});

test('a remount with new code keeps the room and gains its actions', async () => {
  const before = await mount();
  const { room } = before.latest();
  await act(() => room.actions.add(1));
  before.unmount();
  const actions = {
    add: (draft: { count: number }) => (draft.count += 10),
    who: (_draft: unknown, _input: undefined, call: ActionContext) => call.from.user,
  };
  const { result } = renderHook(() =>
    useRoom(cluster, (options) =>
      joinRoom({ ...options, ...settings(), initial: { count: 0 }, actions }),
    ),
  );
  await waitFor(() => expect(result.current?.actions.who).toBeDefined());
  expect(result.current?.room).toBe(room);
  expect(await act(async () => result.current?.actions.add())).toBe(11);
});

test('new code that drops `previous` replaces the node instead of leaking it', async () => {
  const before = await mount();
  const { room } = before.latest();
  await act(() => room.actions.add(1));
  before.unmount();
  const after = await mount(({ signal }) => counterOf(10)({ cluster, signal }));
  await waitFor(() => expect(room.node.state).toBe('left'));
  expect(await act(() => after.latest().actions.add(1))).toBe(11);
});

test.each([
  ['an inline join function', true, true],
  ['a constant join function', false, true],
  ['a join that is still under way', true, false],
])(
  "R27c: a remount for another user never renders the last one's room, with %s",
  async (_, isInline, isJoined) => {
    let current = 'ada';
    const join = (options: RoomJoinOptions) =>
      joinRoom({ ...options, ...settings(), user: current, initial: {}, actions: {} });
    const seen = new Set<string>();
    const { rerender } = renderHook(
      () => {
        const room = useRoom(cluster, isInline ? (options) => join(options) : join);
        if (room) seen.add(`${current} sees ${room.user}`);
      },
      { wrapper: ({ children }) => createElement('div', { key: current }, children) },
    );
    if (isJoined) await waitFor(() => expect(seen).toContain('ada sees ada'));
    current = 'eve';
    rerender();
    await waitFor(() => expect(seen).toContain('eve sees eve'));
    expect(seen).not.toContain('eve sees ada');
  },
);

test('R27d: a new key does not wait for a room that cannot be reached', async () => {
  const wrapTransport = () => Object.assign(memory({ network }), { start: vi.fn() });
  let board = 'unreachable';
  const join = (options: RoomJoinOptions) =>
    joinRoom({
      ...options,
      ...settings(),
      ...(board === 'unreachable' && { wrapTransport, server: 'ws://127.0.0.1:9' }),
      initial: { board },
      actions: {},
    });
  const { result, rerender } = renderHook(() => useRoom(cluster, join), {
    wrapper: ({ children }) => createElement('div', { key: board }, children),
  });

  board = 'next';
  rerender();
  await waitFor(() => expect(result.current?.value).toEqual({ board: 'next' }));
});

test('a denial becomes the error', async () => {
  const { latest } = await mount();
  const fault = Object.assign(new Event('fault'), { code: 'access-denied', message: 'Sign in.' });
  act(() => void latest().room.node.dispatchEvent(fault));
  expect(latest().error).toMatchObject({ code: 'access-denied', message: 'Sign in.' });
});

/** Mounts a room whose device has saved a count of 1, and whose transport the test controls. */
async function mountSaved() {
  const device = { id: 'phone', store: memoryStore(), initial: { count: 0 } };
  const actions = { add: (draft: { count: number }, amount: number) => (draft.count += amount) };
  const room = { cluster, ...settings(), ...device, actions };
  const earlier = await joinRoom(room);
  await earlier.actions.add(1);
  await earlier.node.leave();
  const start = vi.fn<(handler: TransportHandler) => void>();
  const wrapTransport = () => Object.assign(memory({ network }), { start });
  const { latest } = await mount((options) => joinRoom({ ...room, ...options, wrapTransport }));
  return { latest, handler: start.mock.lastCall?.[0] ?? expect.fail('Not started') };
}

test('R36: shows the saved copy before it is ready', async () => {
  const { latest, handler } = await mountSaved();
  expect(latest()).toMatchObject({ value: { count: 1 }, status: 'connecting', isReady: false });
  handler.discovery(0);
  await waitFor(() => expect(latest().isReady).toBe(true));
});

test('W20: keeps showing the saved copy of a full room, with an error', async () => {
  const { latest, handler } = await mountSaved();
  handler.fail('room-full', 'Full.');
  await waitFor(() => expect(latest().error).toMatchObject({ code: 'room-full' }));
  act(() => void latest().actions.add(1));
  expect(latest()).toMatchObject({ preview: { count: 1 }, error: { code: 'room-full' } });
  expect(latest().status).toBe('closed');
});

test('R24e: reports an unreachable host while the room is still null', async () => {
  const start = vi.fn<(handler: TransportHandler) => void>((handler) =>
    handler.discovery(1, [{ id: 'host', instance: 'host', isAway: false }]),
  );
  const wrapTransport = () => Object.assign(memory({ network }), { start });
  const room = { ...settings(), wrapTransport, joinGraceMs: 100, initial: {}, actions: {} };
  const { result } = renderHook(() => [
    useRoom(cluster, (options) => joinRoom({ ...options, ...room }))?.status,
    useRoomUnreachable(cluster),
  ]);
  await waitFor(() => expect(result.current).toEqual([undefined, 1]));

  start.mock.lastCall?.[0].discovery(0, []);
  await waitFor(() => expect(result.current).toEqual(['connected', 0]));
});

function Counter({ join }: { join: ReturnType<typeof counterOf> }) {
  const counter = useRoom(cluster, join);
  return `${counter} at ${useNow(counter?.room)}`;
}

test('renders on the server without joining', () => {
  const join = vi.fn(counterOf(1));
  expect(renderToString(createElement(Counter, { join }))).toBe('null at 0');
  expect(join).not.toHaveBeenCalled();
});

test("useNow() follows the room's clock until it unmounts", () => {
  vi.useFakeTimers();
  try {
    const room = { now: 1000 };
    const { result, unmount } = renderHook(() => useNow(room));
    expect(result.current).toBe(1000);
    room.now = 1250;
    act(() => vi.advanceTimersByTime(250));
    expect(result.current).toBe(1250);
    unmount();
    expect(vi.getTimerCount()).toBe(0);
  } finally {
    vi.useRealTimers();
  }
});

test('P1: a moving cursor rerenders only the components that select it', async () => {
  const join = (options: Pick<RoomJoinOptions, 'cluster'>) =>
    joinRoom({ ...options, ...settings(), presence: { x: 0 }, initial: {}, actions: {} });
  const other = await join({ cluster });
  onTestFinished(() => other.node.leave());
  const rendered = vi.fn();
  const count = renderHook(() => {
    rendered();
    const room = useRoom(cluster, join);
    return [room?.status, room?.online.length, usePresence(room, ({ length }) => length)];
  });
  const cursors = renderHook(() => usePresence(useRoom(cluster, join)?.room));
  expect(cursors.result.current).toEqual([]);
  expectTypeOf(cursors.result.current[0]?.value.x).toEqualTypeOf<number | undefined>();
  await waitFor(() => expect(count.result.current).toEqual(['connected', 2, 1]));
  rendered.mockClear();
  other.presence.update({ x: 5 });
  const entry = { id: other.node.id, user: other.user, value: { x: 5 } };
  await waitFor(() => expect(cursors.result.current).toEqual([entry]));
  expect(rendered).not.toHaveBeenCalled();
});

test('reports that a newer version has migrated the room', async () => {
  const { latest } = await mount();
  expect(latest().isOutdated).toBe(false);
  const newer = await joinRoom({ ...settings(), cluster, initial: {}, actions: {}, version: 1 });
  onTestFinished(() => newer.node.leave());
  await waitFor(() => expect(latest().isOutdated).toBe(true));
});

test('R29b: error says that the room cannot save, through later calls, until it can', async () => {
  const store = memoryStore();
  let isFull = false;
  const open = store.journal.bind(store);
  store.journal = (key) => {
    const handle = open(key);
    const append = (text: string) =>
      isFull ? Promise.reject(new Error('The disk is full')) : handle.append(text);
    return { ...handle, append };
  };
  const { latest } = await mount((options) =>
    counterOf(1)({ ...options, id: 'ann', store } as RoomJoinOptions),
  );
  await act(() => latest().actions.add(1));

  isFull = true;
  for (const amount of [2, 3]) {
    await act(() => latest().actions.add(amount));
    expect(latest().error).toMatchObject({ code: 'storage-failed' });
  }

  isFull = false;
  await waitFor(() => expect(latest().error).toBeUndefined());
});

class Boundary extends Component<PropsWithChildren> {
  override state = { message: '' };
  static getDerivedStateFromError = ({ message }: Error) => ({ message });
  override render = () => this.state.message || this.props.children;
}

test('a user that is a number reaches the error boundary, with the remedy', async () => {
  const errors = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  onTestFinished(() => errors.mockRestore());
  const join = (options: RoomJoinOptions) => counterOf(1)({ ...options, user: 42 } as never);
  renderHook(() => useRoom(cluster, join), { wrapper: Boundary });
  await waitFor(() =>
    expect(document.body.textContent).toMatch(/user must be .*got 42\. Pass a string/),
  );
});
