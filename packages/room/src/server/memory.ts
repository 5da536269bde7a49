import type { Store } from '@doyen/core/store';
import type { ServerErrorCode } from './types.ts';

/** What a room tells the budget of its process. */
export interface MemoryRequest {
  readonly roomId: string;
  /** The user or address that opens the room. */
  readonly principal: string;
  /** Estimates the heap that the room's state takes now. This visits all of it. */
  weigh(): number;
  /** The room must close, and then release its share. */
  onEvicted(error: Error): void;
}

/** One open room's share of a process's memory. */
export interface MemoryShare {
  /** Set once the room has been refused or evicted. */
  readonly error: Error | undefined;
  /** Set by the room while it has no visitors, and is open only for a reload or its timers. */
  isVacant: boolean;
  /** Returns a store that counts what the room loads and saves, and refuses too large a load. */
  watch(store: Required<Store>): Required<Store>;
  /** The room has loaded, so `weigh()` works. */
  onLoaded(): void;
  /** The room has gained something that `weigh()` includes, and that is not saved. */
  add(bytes: number): void;
  /** Whether there is room to parse and run a visitor's message. If not, it is sent again. */
  admits(json: string): boolean;
  release(): void;
}

/** A page's socket, and what the room's node keeps about it. */
export const VISITOR_BYTES = 64 * 1024;
export const OUT_OF_MEMORY: ServerErrorCode = 'out-of-memory';
