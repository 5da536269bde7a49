/**
 * Signaling on Cloudflare: each room is a Durable Object that hibernates between signals.
 *
 * @packageDocumentation
 */

import type { Removal } from '@doyen/core/websocket';
import { warnIfTurnIsOpen } from '../hub/access.ts';
import { roomOf } from '../hub/gate.ts';
import { toSelector } from '../hub/selector.ts';
import {
  DurableRoom,
  REMOVE_PATH,
  type SignalingRoom,
  type SignalingRoomOptions,
} from './durable-room.ts';
import type { RoomContext, RoomNamespace } from './types.ts';

export type { AuthorizeRequest, Origins, Permission, Removal } from '@doyen/core/websocket';
export type { ErrorSource } from '../hub/access.ts';
export type { HubMetrics, LogEvent } from '../hub/hub.ts';
export type { SignalingLimits } from '../hub/limits.ts';
export type { TurnOptions } from '../hub/turn.ts';
export type { IceServer } from '../protocol/protocol.ts';
export type { SignalingRoom, SignalingRoomOptions } from './durable-room.ts';
export type { RoomNamespace } from './types.ts';

/**
 * Creates the Durable Object class for rooms.
 *
 * @param options - Returns the room options. Called every time a room wakes up.
 * @returns A class for the worker to export. Its constructor throws a `TypeError` or `RangeError`
 * if an option is unknown or invalid.
 * @example
 * export class Room extends signalingRoom((env: Env) => ({
 *   origins: [env.SITE],
 *   iceServers: [{ urls: env.STUN }],
 * })) {}
 */
export function signalingRoom<Env = unknown>(
  options: (env: Env) => SignalingRoomOptions = () => ({}),
): new (
  ctx: RoomContext,
  env: Env,
) => SignalingRoom {
  let isFirstRoom = true;
  return class extends DurableRoom {
    constructor(ctx: RoomContext, env: Env) {
      const given = options(env);
      super(ctx, given);
      // Every room runs this each time it wakes.
      if (isFirstRoom) warnIfTurnIsOpen(given);
      isFirstRoom = false;
    }
  };
}

/**
 * Routes a request for `/v1/rooms/{room}` to that room's Durable Object.
 *
 * @param request - The incoming request.
 * @param rooms - The namespace bound to the class from {@link signalingRoom}.
 * @returns The room's response, or a 404 for any other path.
 * @example
 * export default { fetch: (request, env) => handleSignaling(request, env.ROOMS) };
 */
export async function handleSignaling(request: Request, rooms: RoomNamespace): Promise<Response> {
  const room = roomOf(new URL(request.url).pathname, '/v1');
  if (room === undefined) return new Response(null, { status: 404 });
  return rooms.get(rooms.idFromName(room)).fetch(request);
}

/**
 * Removes members from a room immediately: their nodes fail with `removed`, and their peers close
 * the links to them, except in a private room without tokens. Deny them in `authorize` first, or
 * they can join again.
 *
 * @param rooms - The namespace bound to the class from {@link signalingRoom}.
 * @param who - Selects the members that match every given property.
 * @returns A promise that resolves once the members have been removed.
 * @throws `TypeError` or `RangeError` if `roomId` is missing or a property is invalid.
 */
export async function removeMembers(
  rooms: RoomNamespace,
  who: Removal & { readonly roomId: string },
): Promise<void> {
  // Listing `roomId` explicitly makes it required: each room is a separate object.
  const selector = toSelector({ ...who, roomId: who.roomId }, 'removeMembers()');
  const request = new Request(`https://room${REMOVE_PATH}`, {
    method: 'POST',
    body: JSON.stringify(selector),
  });

  const { ok } = await rooms.get(rooms.idFromName(who.roomId)).fetch(request);
  if (!ok) {
    throw new TypeError(
      "removeMembers(): rooms is not bound to a signalingRoom(). For a durableRoom(), import removeMembers from '@doyen/room/cloudflare'.",
    );
  }
}
