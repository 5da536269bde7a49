import { withResolvers } from '@doyen/core/internal';
import { expect, test, vi } from 'vitest';
import { samples } from '../../../test-support/formats/samples.ts';
import { DurableRoom } from '../src/cloudflare/durable-room.ts';
import type { RoomContext, RoomSocket } from '../src/cloudflare/types.ts';
import { removeMembers } from '../src/cloudflare/worker.ts';
import { parseInstanceMessage } from '../src/cluster/messages.ts';
import { parseClientMessage } from '../src/protocol/client-messages.ts';

// protocol.test.ts has the server's messages.

test.each(samples('0.1/signaling-client'))('reads $type from a 0.1 client', (message) => {
  expect(parseClientMessage(JSON.stringify(message))).toEqual({ message });
});

test.each(samples('0.1/backplane'))('reads $type from a 0.1 instance', (message) => {
  expect(parseInstanceMessage(JSON.stringify(message))).toEqual(message);
});

test('a Worker sends a removal as a 0.1 Durable Object reads it', async () => {
  const fetch = vi.fn(async (_request: Request) => new Response());
  const roomId = 'r'.repeat(43);

  await removeMembers({ idFromName: String, get: () => ({ fetch }) }, { roomId, user: 'u' });
  expect(await fetch.mock.lastCall?.[0].json()).toEqual({ room: roomId, user: 'u' });
});

test('a member resumes its session in a Durable Object that 0.1 stored', async ({
  onTestFinished,
}) => {
  const now = vi.spyOn(Date, 'now').mockReturnValue(2_000);
  onTestFinished(() => now.mockRestore());
  vi.stubGlobal('WebSocketRequestResponsePair', class {});
  const stored = new Map(samples<[string, unknown]>('0.1/signaling-room'));
  const ready = withResolvers<unknown>();
  // This socket had connected, but had not sent its hello yet.
  const socket = {
    readyState: 1,
    deserializeAttachment: () => ({
      id: 'new',
      room: 'Ex2UJeat5xwGHl_etkl8Xq413wdhLr0aYKnlQ63yn_Q',
      address: 'here',
    }),
    send: (text: string) => ready.resolve(JSON.parse(text)),
    close: ready.reject,
  } as unknown as RoomSocket;
  let woken: unknown;
  const context = {
    storage: {
      get: (key: string) => stored.get(key),
      put: vi.fn(),
      getAlarm: vi.fn(),
      setAlarm: vi.fn(),
    },
    getWebSockets: () => [socket],
    getWebSocketAutoResponseTimestamp: () => null,
    setWebSocketAutoResponse: vi.fn(),
    blockConcurrencyWhile: (wake: () => unknown) => {
      woken = wake();
    },
  } as unknown as RoomContext;
  const room = new DurableRoom(context, {});
  await woken;
  room.webSocketMessage(socket, JSON.stringify({ type: 'hello', resume: 'id-2' }));
  expect(await ready.promise).toMatchObject({
    type: 'ready',
    peer: 'id-1',
    peers: [{ peer: 'id-3', meta: 'b', away: true }],
  });
});
