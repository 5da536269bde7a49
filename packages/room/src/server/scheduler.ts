import type { StorageQueues } from './ownership.ts';

/**
 * Decides when one room's work runs. On Node, many rooms share a process, and a busy one could
 * starve the rest. Durable Objects need no scheduler, because Cloudflare schedules them.
 */
export interface RoomScheduler extends StorageQueues {
  /** Handles a visitor's message, after the earlier ones of its `principal`. */
  receive(principal: string, handle: () => void): void;
  /** Runs a task of the room's node, such as a step or a timer. It can be called unbound. */
  readonly schedule: (task: () => void) => void;
  /** Runs `work`, which opens the room, once `principal` is below its limit of opening rooms. */
  open<T>(principal: string, work: () => Promise<T>): Promise<T>;
}
