import { format } from 'node:util';
import { expect, onTestFinished, test, vi } from 'vitest';
import { WebSocket } from 'ws';
import { removeMembers } from '../src/cloudflare/worker.ts';
import { authorizeClient } from '../src/hub/access.ts';
import { roomIdOf } from '../src/index.ts';
import { connectSignaling } from '../src/internal.ts';
import { createSignalingServer } from '../src/node/server.ts';
import { until } from './once.ts';

const request = { roomId: 'r', token: 't', origin: undefined, address: 'a' };

/** Returns the verdict and reported errors when `authorize` returns `value`. */
async function verdictOn(value: unknown) {
  const errors: string[] = [];
  const onError = (error: unknown) => errors.push((error as Error).message);
  const verdict = await authorizeClient({ authorize: () => value as boolean, onError }, request, {
    type: 'hello',
    token: request.token,
  });
  return { verdict, errors };
}

test.each<[unknown, string]>([
  ['yes', 'authorize() must return a boolean or { user, expiresAt }, got a string'],
  [new Response(), 'authorize() must return a boolean or { user, expiresAt }, got an object'],
  [{ user: undefined }, 'user must be a string of 1 to 256 characters, got undefined'],
  [
    { user: 'x'.repeat(257) },
    `user must be a string of 1 to 256 characters, got "${'x'.repeat(64)}"`,
  ],
  [{ name: 'alice' }, 'unknown option "name"'],
  [{ expiresAt: 1_800_000_000 }, 'expiresAt must be a time in ms since 1970, got 1800000000'],
])('S28: admits nobody and reports an error when authorize returns %o', async (value, message) => {
  expect(await verdictOn(value)).toEqual({
    verdict: { isAllowed: false, isRetryable: true },
    errors: [expect.stringContaining(message)],
  });
});

test('S28: an already expired permission denies access without an error', async () => {
  for (const value of [false, undefined, null, '', { expiresAt: Date.now() - 1 }])
    expect(await verdictOn(value)).toEqual({
      verdict: { isAllowed: false, detail: expect.stringMatching(/^authorize /) },
      errors: [],
    });
});

test('S28: remove() requires a valid selector', async () => {
  const server = createSignalingServer();
  for (const [who, message] of [
    [undefined, 'remove() requires at least one of { roomId, user, peer }, got undefined'],
    [{}, 'remove() requires at least one of { roomId, user, peer }, got an object'],
    [{ user: undefined }, 'user must be a string of 1 to 256 characters, got undefined'],
    [{ id: 'x' }, 'unknown option "id"'],
    [{ roomId: 'x' }, 'roomId must be 22 to 64 characters of base64url, got "x"'],
  ] as const)
    await expect(server.remove(who as object)).rejects.toThrow(message);
});

test.each([{}, { user: 'alice' }])('S28e: a removal with room and %o is refused', async (rest) => {
  const who = { room: roomIdOf('staff'), ...rest } as never;
  const rooms = { idFromName: String, get: vi.fn() };
  const message = 'unknown option "room". Valid options: roomId';

  await expect(createSignalingServer().remove(who)).rejects.toThrow(`remove(): ${message}`);
  await expect(removeMembers(rooms, who)).rejects.toThrow(`removeMembers(): ${message}`);
  expect(rooms.get).not.toHaveBeenCalled();
});

test('S28e: the request can be copied, logged and serialized', async () => {
  const authorize = vi.fn();
  await authorizeClient({ authorize }, request, { type: 'hello', token: request.token });
  const given = authorize.mock.lastCall?.[0];

  for (const copy of [{ ...given }, structuredClone(given), JSON.parse(JSON.stringify(given))]) {
    expect(copy).toEqual(request);
  }
  expect(format('%o', given)).toContain("roomId: 'r'");
});

test('S28: a renewal is retried when authorize throws', async () => {
  const authorize = vi
    .fn()
    .mockImplementationOnce(() => ({ expiresAt: Date.now() + 2_000 }))
    .mockRejectedValueOnce(new Error('login service is down'))
    .mockReturnValue(true);
  const server = createSignalingServer({ authorize, onError: () => undefined });
  const { url } = await server.listen();
  const client = connectSignaling({ url, room: roomIdOf('renewal'), token: () => 't', WebSocket });
  onTestFinished(() => {
    client.close();
    return server.close();
  });
  await until(
    () => authorize.mock.calls.length > 1 && ['ready', 'failed'].includes(client.state),
    25_000,
  );
  expect([client.state, authorize.mock.calls.length]).toEqual(['ready', 3]);
}, 30_000);

test('S23c: a logged request shows no cookie', async () => {
  const authorize = vi.fn();
  const headers: [string, string][] = [['cookie', 'hush']];
  await authorizeClient({ authorize }, { ...request, headers }, { type: 'hello', token: 't' });
  const given = authorize.mock.lastCall?.[0];

  expect(given.headers.get('cookie')).toBe('hush');
  expect(format(given) + JSON.stringify(given)).not.toContain('hush');
});
