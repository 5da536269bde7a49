// @vitest-environment jsdom
import { fakeTabs } from '@doyen/core/testing';
import { usePresence, useRoom } from '@doyen/react/room';
import { createSecret, joinRoom } from '@doyen/room';
import { cleanup, configure, renderHook, waitFor } from '@testing-library/react';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';

configure({ asyncUtilTimeout: 10_000, reactStrictMode: true });
beforeEach(() => fakeTabs().close);
afterEach(() => {
  cleanup();
  vi.useRealTimers();
  vi.restoreAllMocks();
});

describe.each([
  { signaling: 'ws://127.0.0.1:9/v1', secret: 'none' },
  { server: 'ws://127.0.0.1:9' },
])('%o', (url) => {
  const join = (options = {}) =>
    joinRoom({
      cluster: 'counter',
      ...url,
      ...options,
      presence: { x: 0 },
      initial: { count: 0 },
      actions: { add: (draft) => ++draft.count },
    });

  test.each([1, 2])('test %i gets a new room with presence and failover', async () => {
    const spies = [vi.spyOn(console, 'warn'), vi.spyOn(globalThis, 'WebSocket')];
    const { result } = renderHook(() => {
      const counter = useRoom('counter', join);
      return { counter, others: usePresence(counter?.room) };
    });
    const bob = await join();
    await bob.actions.add();
    bob.presence.update({ x: 1 });
    await waitFor(() =>
      expect(result.current).toMatchObject({
        counter: { value: { count: 1 }, status: 'connected', online: { length: 2 } },
        others: [{ user: bob.user, value: { x: 1 } }],
      }),
    );
    await bob.node.leave();
    expect(await result.current.counter?.actions.add()).toBe(2);
    for (const spy of spies) expect(spy).not.toHaveBeenCalled();
  });

  test('separates secrets, and leaves when the next test starts', async () => {
    const room = await join({ secret: createSecret() });
    await room.actions.add();
    expect((await join({ secret: createSecret() })).value.count).toBe(0);
    await fakeTabs().close();
    await waitFor(() => expect(room.node.state).toBe('left'));
  });

  test('a component that stays mounted keeps the room, whatever secret others pass', async () => {
    const mount = (secret: string) =>
      renderHook(() => useRoom('counter', (options) => join({ ...options, secret }))).result;
    const [header, board] = [mount(createSecret()), mount(createSecret())];
    await waitFor(() => expect(board.current).not.toBeNull());
    expect(board.current?.room).toBe(header.current?.room);
  });

  test('D26: runs a final call only if the room has a server', async () => {
    const room = await join();
    const outcome = await room.actions.add(undefined, { final: true }).catch(({ name }) => name);
    expect(outcome).toBe('server' in url ? 1 : 'TypeError');
  });

  test('joins and calls under fake timers', async () => {
    vi.useFakeTimers();
    await (await join()).actions.add();
    expect(await (await join()).actions.add()).toBe(2);
  });
});
