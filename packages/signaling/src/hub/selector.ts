import { checkRemoval } from '@doyen/core/internal/network';
import type { Removal } from '@doyen/core/websocket';

/** A `Removal` as hubs store it and send it to each other, where the room's id is `room`. */
export interface Selector extends Omit<Removal, 'roomId'> {
  readonly room?: string;
  /** Keeps a `Removal` from being passed unconverted, which would select every room. */
  readonly roomId?: never;
}

/** @throws TypeError or RangeError if `who` is empty or invalid. */
export function toSelector(who: Removal, operation: string): Selector {
  checkRemoval(who, operation);

  const { roomId, user, peer } = who;
  return { ...(roomId && { room: roomId }), ...(user && { user }), ...(peer && { peer }) };
}

/** Whether another instance or a Worker has sent a valid selector. */
export function isSelector(value: unknown): value is Selector {
  const { room, ...rest } = Object(value);
  if ('roomId' in rest) return false;

  try {
    checkRemoval(room === undefined ? rest : { ...rest, roomId: room }, 'remove()');
    return true;
  } catch {
    // The caller then rejects the whole message.
    return false;
  }
}
