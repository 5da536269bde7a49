import { MemoryNetwork, memory } from '@doyen/core';
import { memoryStore } from '@doyen/core/store';
import { createSignalingServer } from '@doyen/signaling/node';
import { expect, onTestFinished, test, vi } from 'vitest';
import { WebSocket } from 'ws';
import { UNUSED_RTC } from '../../webrtc/test/fixtures.ts';
import { createSecret, joinRoom } from '../src/index.ts';

function counter(step = 1, network = new MemoryNetwork()) {
  const finished = new AbortController();
  onTestFinished(() => finished.abort());
  return {
    cluster: 'counter',
    signaling: 'ws://127.0.0.1:9/v1',
    signal: finished.signal,
    wrapTransport: () => memory({ network }),
    persist: false,
    initial: { count: 0 },
    actions: { add: (draft: { count: number }) => (draft.count += step) },
  };
}

test('resolves with the current state, and passes on the options of the node and the state', async () => {
  const options = counter();
  const host = await joinRoom({ ...options, id: 'host', user: 'ada' });
  await host.actions.add();
  const guest = await joinRoom({ ...options, user: 'bob' });
  expect(guest.value.count).toBe(1);
  expect(guest.node.leadership.current?.id).toBe('host');
  await expect.poll(() => [...host.online].sort()).toEqual(['ada', 'bob']);
});

test('reports increasing progress until it resolves', async () => {
  const options = { ...counter(), initial: { count: 0, text: 'x'.repeat(1e6) } };
  await joinRoom(options);
  const reports: number[] = [];
  const guest = await joinRoom({ ...options, onProgress: (progress) => reports.push(progress) });
  expect(reports.length).toBeGreaterThan(2);
  expect(reports).toEqual([...new Set(reports)].sort());
  expect([reports.at(-1), guest.progress]).toEqual([1, 1]);
});

test.each([
  [{ onProgress: 1 }, /onProgress must be/],
  [{ signalling: '' }, /joinRoom\(\): unknown option "signalling"/],
  [{ initial: undefined }, /joinRoom\(\): initial must be/],
  [{ signaling: 'https://example.com' }, /signaling must be/],
  [{ secret: undefined }, /secret/],
  [{ version: -1 }, /version must be/],
])('rejects %o and leaves nothing open', async (invalid, message) => {
  const transport = memory({ network: new MemoryNetwork() });
  const [start, close] = [vi.spyOn(transport, 'start'), vi.spyOn(transport, 'close')];
  const options = { ...counter(), wrapTransport: () => transport, ...invalid };
  await expect(joinRoom(options as ReturnType<typeof counter>)).rejects.toThrow(message);
  expect(close.mock.calls.length > 0).toBe(start.mock.calls.length > 0);
});

test('an abort while waiting for the state rejects with its reason', async () => {
  const signal = AbortSignal.timeout(50);
  const joining = joinRoom({ ...counter(), candidate: false, signal });
  await expect(joining).rejects.toMatchObject({ name: 'TimeoutError' });
});

test.each([
  ['warns that nothing is saved', {}, 1],
  ['does not warn with a store', { id: 'server', store: memoryStore() }, 0],
  ['does not warn with persist: false', { persist: false }, 0],
])('W14: in Node, it %s, and never about Web Locks', async (_, given, count) => {
  const server = createSignalingServer();
  const { url } = await server.listen();
  onTestFinished(() => server.close({ spreadMs: 0 }));
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  onTestFinished(() => warn.mockRestore());
  const { wrapTransport: _memory, persist: _persist, ...options } = counter();
  await joinRoom({ ...options, signaling: url, rtc: UNUSED_RTC, WebSocket, ...given });
  expect(warn.mock.calls).toEqual(Array(count).fill([expect.stringContaining('not saved')]));
});

test('forget() also leaves', async () => {
  const room = await joinRoom(counter());
  await room.forget();
  expect(room.node.state).toBe('left');
  await expect(room.actions.add()).rejects.toMatchObject({ code: 'left' });
});

test('`previous` keeps the room and replaces its actions', async () => {
  const previous = await joinRoom(counter());
  await previous.actions.add();
  const room = await joinRoom({ ...counter(10), previous });
  expect(room).toBe(previous);
  expect(await room.actions.add()).toBe(11);
});

test.each([{ cluster: 'other' }, { secret: createSecret() }, { user: 'bob' }])(
  '`previous` leaves instead if its cluster, secret or user differs (%#)',
  async (change) => {
    const previous = await joinRoom(counter());
    await previous.actions.add();
    const room = await joinRoom({ ...counter(), ...change, previous });
    expect([previous.node.state, room.value.count]).toEqual(['left', 0]);
  },
);

test('D2: a room without any server says what to pass', async () => {
  const options = { cluster: 'list', initial: {}, actions: {} };
  await expect(joinRoom(options)).rejects.toThrow(/pass signaling .* server .* or both/);
  await expect(joinRoom({ ...options, server: 'https://a' })).rejects.toThrow(
    'server must be a ws:',
  );
  await expect(joinRoom({ ...options, server: 'ws://a', secret: 'short' })).rejects.toThrow(
    'truncated',
  );
});
