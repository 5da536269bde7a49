import type { Claim } from '../server/claim.ts';

/** Another process that shares the rooms. */
export interface Instance {
  /** Only those who can read the database know it, so it also authenticates requests to that instance. */
  readonly id: string;
  /** Its address and `path`. */
  readonly url: string;
}

/** Where a process keeps its rooms. */
export interface RoomStorage {
  /** Rejects if this process cannot have the storage. Later calls try again. */
  open(): Promise<void>;
  /** Returns the other instance that has a room, if any. */
  locate(room: string): Promise<Instance | undefined>;
  /** Returns the other instances that may have a room's visitors. One that is left out has lost the room. */
  othersWith(room: string): Promise<Instance[]>;
  /** See `ClaimRoom`. */
  claim(room: string, onLost: () => void): Promise<Claim | null>;
  close(): Promise<void>;
}
