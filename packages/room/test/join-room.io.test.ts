import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { MemoryNetwork, memory, type TransportHandler } from '@doyen/core';
import { memoryStore } from '@doyen/core/store';
import { createSignalingServer } from '@doyen/signaling/node';
import { expect, expectTypeOf, onTestFinished, test, vi } from 'vitest';
import { WebSocket } from 'ws';
import { UNUSED_RTC } from '../../webrtc/test/fixtures.ts';
import { createSecret, defineRoom, joinRoom } from '../src/index.ts';
import { createRoomServer } from '../src/node/index.ts';

function counter(step = 1, network = new MemoryNetwork()) {
  const finished = new AbortController();
  onTestFinished(() => finished.abort());
  return {
    cluster: 'counter',
    signaling: 'ws://127.0.0.1:9/v1',
    secret: 'none',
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
  [{ cluster: '' }, /cluster must be/],
  [{ user: 7 }, /user must be .*got 7/],
  [{ overwrite: ['ad'] }, /overwrite names "ad"/],
  [{ initial: { at: new Date(0) } }, /Date/],
  [{ actions: { add: 1 } }, /actions.add must be/],
  [{ maxLinks: 0 }, /maxLinks must be/],
  [{ iceTransportPolicy: 'relay', iceServers: [] }, /needs a turn:/],
  [{ detection: { heartbeatIntervalMs: 9000 } }, /heartbeatIntervalMs must be/],
  [{ preferVisible: true }, /preferVisible must be/],
  [{ meta: () => 1 }, /meta must be/],
  [{ store: memoryStore() }, /store requires a stable id/],
  [{ wrapTransport: undefined }, /RTCPeerConnection is not available/],
])(
  'D2a: rejects an invalid option under its own name, and opens nothing (%#)',
  async (invalid, message) => {
    const transport = memory({ network: new MemoryNetwork() });
    const start = vi.spyOn(transport, 'start');
    const options = { ...counter(), wrapTransport: () => transport, ...invalid };
    const joining = joinRoom(options as ReturnType<typeof counter>);
    await expect(joining).rejects.toThrow(message);
    await expect(joining).rejects.toThrow(/^joinRoom\(\): /);
    expect(start).not.toHaveBeenCalled();
  },
);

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

test('R24d: leave() closes the room, tells its subscribers, and keeps its copy', async () => {
  const options = { ...counter(), persist: true, id: 'phone', store: memoryStore() };
  const room = await joinRoom(options);
  await room.actions.add();
  const statuses: string[] = [];
  room.subscribe(() => statuses.push(room.status));

  await room.leave();
  await room.leave();
  expect(statuses).toEqual(['connected', 'closed']);
  await expect(room.actions.add()).rejects.toMatchObject({ code: 'left' });
  expect((await joinRoom(options)).value.count).toBe(1);
});

test('R24e: onProgress reports an unreachable host while joinRoom() still waits', async () => {
  const host = { id: 'host', instance: 'host', isAway: false };
  const start = (handler: TransportHandler) => handler.discovery(1, [host]);
  const wrapTransport = () => Object.assign(memory(), { start });
  const first = await new Promise((resolve) => {
    const onProgress = (...report: unknown[]) => resolve(report);
    joinRoom({ ...counter(), joinGraceMs: 100, wrapTransport, onProgress }).then(resolve, resolve);
  });
  expect(first).toEqual([0, { unreachable: 1 }]);
});

test('defineRoom() returns its argument, with inferred types', async () => {
  const cinema = defineRoom({
    initial: { sold: {} as Record<string, string> },
    actions: { buy: (draft, seat: string, call) => (draft.sold[seat] = call.from.user) },
    overwrite: ['buy'],
  });
  expect(defineRoom(cinema)).toBe(cinema);
  // @ts-expect-error This is not an action.
  defineRoom({ ...cinema, overwrite: ['sell'] });

  const room = await joinRoom({ ...counter(), ...cinema, user: 'ada' });
  expectTypeOf(room.actions.buy).returns.resolves.toBeString();
  expect(await room.actions.buy('A1')).toBe('ada');
});

test("D3f: signaling's denial says whether the token was repeated", async () => {
  const server = createSignalingServer({ authorize: () => false });
  const { url: signaling } = await server.listen();
  onTestFinished(() => server.close({ spreadMs: 0 }));
  const { wrapTransport: _memory, ...options } = counter();

  async function denialOf(token: () => string): Promise<string> {
    const network = { signaling, rtc: UNUSED_RTC, WebSocket, token, joinGraceMs: 0 };
    const { node } = await joinRoom({ ...options, ...network });
    return new Promise((resolve) => {
      node.addEventListener('fault', ({ code, message }) => {
        if (code === 'access-denied') resolve(message);
      });
    });
  }

  const [stale, renewed] = await Promise.all([denialOf(() => 'stale'), denialOf(createSecret)]);
  expect(stale).toContain('token() returned the same string');
  expect(renewed).not.toContain('token()');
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

test('a room and both servers end with `await using`', async () => {
  const directory = mkdtempSync(path.join(tmpdir(), 'doyen-using-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const room = await joinRoom(counter());
  const ports: number[] = [];
  {
    await using _room = room;
    await using signaling = createSignalingServer();
    await using rooms = createRoomServer({
      initial: {},
      actions: {},
      authorize: () => true,
      directory,
    });
    for (const server of [signaling, rooms]) ports.push((await server.listen({ port: 0 })).port);
  }

  expect(room.node.state).toBe('left');
  for (const port of ports) await expect(fetch(`http://127.0.0.1:${port}`)).rejects.toThrow();
});
