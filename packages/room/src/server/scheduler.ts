import type { StorageQueues } from './ownership.ts';

/**
 * Decides when one room's work runs, on a platform that does not itself share its time among rooms.
 */
export interface RoomScheduler extends StorageQueues {
  /** Handles a visitor's message, after the earlier ones of its `principal`. */
  receive(principal: string, handle: () => void): void;
  /** Runs one of the room's own tasks, such as a step of actions or a timer. Needs no `this`. */
  readonly schedule: (task: () => void) => void;
  /** Runs all the steps that open the room for a visitor of `principal`. */
  open<T>(principal: string, work: () => Promise<T>): Promise<T>;
}
