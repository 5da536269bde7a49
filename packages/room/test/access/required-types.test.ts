// Being open has to be spelled out, at compile time and at run time.
import { fetchGuard, memoryFence, nodeGuard } from '@doyen/core/fence';
import { isLocalNetwork } from '@doyen/core/internal/network';
import { shared, sharedFeed } from '@doyen/core/shared';
import { broadcastChannel } from '@doyen/core/transport';
import { websocket } from '@doyen/core/websocket';
import { webrtc } from '@doyen/webrtc';
import { expect, onTestFinished, test, vi } from 'vitest';
import { joinRoom, type RoomOptions } from '../../src/index.ts';
import { createRoomServer } from '../../src/node/index.ts';

const signaling = 'ws://127.0.0.1:9/v1';
const room = { cluster: 'list', initial: {}, actions: {} };
const REMEDY = /createSecret\(\).*secret: 'none'/;

test('W6c: a missing secret neither compiles nor runs, even on localhost', async () => {
  // @ts-expect-error
  expect(() => webrtc({ signaling })).toThrow(REMEDY);
  // @ts-expect-error
  expect(() => websocket()).toThrow(REMEDY);
  // @ts-expect-error
  expect(() => websocket({ secret: process.env['NO_SUCH_SECRET'] })).toThrow(REMEDY);
  // @ts-expect-error
  await expect(joinRoom({ ...room, signaling })).rejects.toThrow(REMEDY);
  // @ts-expect-error
  await expect(joinRoom({ ...room, signaling, server: signaling })).rejects.toThrow(REMEDY);

  // @ts-expect-error
  await expect(joinRoom({ ...room, server: signaling, secrt: 'none' })).rejects.toThrow('secrt');

  const served: RoomOptions<object, Record<never, never>> = { ...room, server: signaling };
  await expect(joinRoom({ ...served, signal: AbortSignal.abort('ended') })).rejects.toBe('ended');
});

test.each([undefined, null, false, '', 0])('W6c: the secret %j opens nothing', async (given) => {
  const secret = given as never;
  expect(() => webrtc({ signaling, secret })).toThrow(TypeError);
  expect(() => websocket({ secret })).toThrow(TypeError);
  expect(() => broadcastChannel({ secret })).toThrow(TypeError);
  await expect(joinRoom({ ...room, signaling, secret })).rejects.toThrow(REMEDY);
  await expect(joinRoom({ ...room, server: signaling, secret })).rejects.toThrow(REMEDY);
});

test.each(['None', 'null', 'undefined', 'false'])('W6c: the string %j opens nothing', (secret) => {
  expect(() => webrtc({ signaling, secret })).toThrow(RangeError);
});

test('X3a: a guard without authorize neither compiles nor runs', () => {
  const fence = memoryFence();
  // @ts-expect-error
  expect(() => nodeGuard({ fence }, () => undefined)).toThrow(/authorize must be.*\(\) => true/);
  // @ts-expect-error
  expect(() => fetchGuard({ fence }, () => new Response())).toThrow(/authorize must be/);
});

test('a user that is a number neither compiles nor runs, and is told to be a string', async () => {
  // @ts-expect-error
  await expect(joinRoom({ ...room, server: signaling, user: 42 })).rejects.toThrow(
    /^joinRoom\(\): user must be .*got 42\. Pass a string/,
  );
});

test('D40e: a room server without storage neither compiles nor runs', () => {
  const options = { initial: {}, actions: {}, authorize: () => true };
  const remedy = /pass directory or database.*must survive deploys/;
  // @ts-expect-error
  expect(() => createRoomServer(options)).toThrow(remedy);
  const unset = { directory: process.env['NO_SUCH_DIRECTORY'], database: undefined };
  // @ts-expect-error
  expect(() => createRoomServer({ ...options, ...unset })).toThrow(remedy);
});

test('a resource that is used without its key says how to keep its data', () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  onTestFinished(() => warn.mockRestore());

  for (const resource of [shared('a', () => undefined), sharedFeed('b', () => undefined)]) {
    // A page that is waiting for its login has made no mistake.
    resource(undefined as never).subscribe(() => undefined)();
    expect(warn).not.toHaveBeenCalled();

    // @ts-expect-error
    resource.subscribe(() => undefined)();
    expect(String(warn.mock.lastCall)).toMatch(/resource\(user\.id\).*keyed: false/);
    warn.mockClear();
  }
});

test.each([
  ...['localhost', '10.0.0.5', '172.31.0.1', '192.168.1.20', '100.101.1.2', '[fd7a::1]'],
  ...['laptop.local', 'signal.corp.internal', 'signaling'],
])('W15a: %s is on a private network', (host) => {
  expect(isLocalNetwork(`ws://${host}:8787/v1`)).toBe(true);
});

test.each([
  ...['signal.example', '172.32.0.1', '100.128.0.1', '192.0.2.1', '[2001:db8::1]'],
  ...['10.0.0.5.example', 'local.example'],
])('W15a: %s is public', (host) => {
  expect(isLocalNetwork(`wss://${host}/v1`)).toBe(false);
});
