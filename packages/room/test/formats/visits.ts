// What every server must do with the two rooms in its sample, whatever it stores them in.
import path from 'node:path';
import { fileStore } from '@doyen/core/store';
import { joinRoom, type RolledBackCall, type RoomOptions } from '@doyen/room';
import { createRoomServer, type RoomServer, type RoomServerOptions } from '@doyen/room/node';
import { expect, onTestFinished } from 'vitest';
import { WebSocket } from 'ws';
import { restoreFolder } from '../../../../test-support/formats/restore.ts';
import { samples } from '../../../../test-support/formats/samples.ts';
import { CLUSTER, ITEMS, REMINDER, SECRET, shop, USER, WAITING } from './shop.ts';

type State = typeof shop.initial;
type Actions = typeof shop.actions;

export const SOON = { timeout: 20_000 };
/** The server has run this call, but the visitor got no answer, and has saved it as waiting. */
export const UNANSWERED = 'œufs 🥚';
/** Added after the visitor had left. Offline, the visitor then asked to remove it. */
const UNSEEN = 'piña 🍍';
const SAVED_ITEMS = [...ITEMS, UNANSWERED, UNSEEN];

/** The lines that the guide's export wrote. Every server's sample has the same two rooms. */
export const EXPORTED = samples<{ roomId: string }>('0.1/server-export');

export function startServer(
  storage: Pick<RoomServerOptions<State, Actions>, 'directory' | 'database'>,
): RoomServer<State> {
  const rooms = createRoomServer({ ...shop, ...storage, authorize: () => true });
  onTestFinished(() => rooms.close());
  return rooms;
}

export async function listen(rooms: RoomServer<State>): Promise<string> {
  return (await rooms.listen({ host: '127.0.0.1' })).url;
}

async function visit(
  server: string,
  options: Partial<Omit<RoomOptions<State, Actions>, 'signaling'>>,
) {
  const room = await joinRoom({ ...shop, cluster: CLUSTER, server, WebSocket, ...options });
  onTestFinished(() => room.leave());
  return room;
}

/** Joins as the visitor whose `fileStore()` is in a sample. */
export async function visitWithCopy(server: string, sample: string) {
  const store = fileStore(path.join(await restoreFolder(sample), 'copy'));
  return visit(server, { user: USER, id: 'café', store });
}

export async function expectListedAndRead(rooms: RoomServer<State>): Promise<void> {
  const found = [];
  for await (const room of rooms.list()) {
    found.push({ ...room, ...(await rooms.read(room.roomId)) });
  }
  expect(found).toHaveLength(EXPORTED.length);
  expect(found).toEqual(expect.arrayContaining(EXPORTED));
}

/** @param visitorSample - The copy that was recorded together with this server's sample. */
export async function expectRoomsIntact(server: string, visitorSample: string): Promise<void> {
  // Visitors without a copy come first, because a copy would refill a room that has been lost.
  const hidden = await visit(server, { secret: SECRET, persist: false });
  expect(hidden.value.items).toEqual(['caché 🤫']);
  const guest = await visit(server, { persist: false });
  expect(guest.value.items).toEqual(SAVED_ITEMS);
  await expect.poll(() => guest.value.reminders, SOON).toEqual([`${REMINDER} for ${USER}`]);
  await expect.poll(() => guest.node.leadership.epoch, SOON).toBeGreaterThan(1);

  // The removal changed nothing in its preview, and would now. A call that had been answered
  // would be skipped silently, whereas the author of a waiting one is told (R38a).
  const returning = await visitWithCopy(server, visitorSample);
  const rolledBack: RolledBackCall[] = [];
  returning.addEventListener('rollback', ({ calls }) => rolledBack.push(...calls));
  await expect
    .poll(() => rolledBack, SOON)
    .toMatchObject([
      { name: 'remove', input: UNSEEN, fate: 'rejected', error: { code: 'conflict' } },
    ]);

  await returning.actions.add('jam', { final: true });
  expect(returning.value).toEqual({
    items: [...SAVED_ITEMS, WAITING, 'jam'],
    reminders: [`${REMINDER} for ${USER}`],
    padding: '',
  });
}
