/** Signaling on Durable Objects of Cloudflare: one for each room, which sleeps between signals. */

import { roomOf } from '../hub/gate.ts';
import type { Removal } from '../hub/hub.ts';
import { checkRemoval } from '../hub/permission.ts';
import {
  DurableRoom,
  REMOVE_PATH,
  type SignalingRoom,
  type SignalingRoomOptions,
} from './durable-room.ts';
import type { RoomContext, RoomNamespace } from './types.ts';

export type { AuthorizeRequest, ErrorSource } from '../hub/access.ts';
export type { Origins } from '../hub/gate.ts';
export type { HubMetrics, LogEvent, Removal } from '../hub/hub.ts';
export { DEFAULT_LIMITS, type SignalingLimits } from '../hub/limits.ts';
export type { Permission } from '../hub/permission.ts';
export type { SignalingRoom, SignalingRoomOptions } from './durable-room.ts';
export type { RoomContext, RoomNamespace, RoomSocket } from './types.ts';

/**
 * Makes the class of the rooms, which the worker exports. Whenever the platform wakes a room it makes an
 * object of this class. The object calls `options`, and throws an error that names a wrong option.
 *
 * @example
 * export class Room extends signalingRoom((env: Env) => ({ origins: [env.SITE] })) {}
 */
export function signalingRoom<Env = unknown>(
  options: (env: Env) => SignalingRoomOptions = () => ({}),
): new (
  ctx: RoomContext,
  env: Env,
) => SignalingRoom {
  return class extends DurableRoom {
    constructor(ctx: RoomContext, env: Env) {
      super(ctx, options(env));
    }
  };
}

/** Sends `/v1/rooms/{room}` to the object of that room; answers 404 to all else. */
export async function handleSignaling(request: Request, rooms: RoomNamespace): Promise<Response> {
  const room = roomOf(new URL(request.url).pathname, '/v1');
  if (room === undefined) return new Response(null, { status: 404 });
  return rooms.get(rooms.idFromName(room)).fetch(request);
}

/**
 * Removes members from a room at once and for good: all that have every property given. Their clients do not come back
 * by themselves; `authorize` decides whether they may.
 *
 * @throws TypeError or RangeError naming the property.
 */
export async function removeMembers(
  rooms: RoomNamespace,
  who: Removal & { readonly room: string },
): Promise<void> {
  // Each room is an object of its own, so its name is needed here.
  checkRemoval({ ...who, room: who.room });
  const request = new Request(`https://room${REMOVE_PATH}`, {
    method: 'POST',
    body: JSON.stringify(who),
  });
  await rooms.get(rooms.idFromName(who.room)).fetch(request);
}
