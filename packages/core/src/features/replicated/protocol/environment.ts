import type { FaultCode } from '../../../base/fault.ts';
import type { Member } from '../../../base/member.ts';
import type { RollbackEvent } from '../types.ts';
import type { Message, TransferKind, Write } from './messages.ts';
import type { Saved } from './snapshot.ts';

/**
 * Everything that the protocol knows of the outside world. The protocol itself performs no I/O and
 * sets no timers, and none of these methods calls back into it. Members are addressed by instance.
 */
export interface Environment {
  /** The state's name. */
  readonly name: string;
  readonly self: string;
  /** Shared by the tabs of one browser. */
  readonly device: string;
  /** The same in every page of one browser, unless the application has set it. */
  readonly user: string;
  readonly members: readonly Member[];
  /** Survives the closing of the state, so that a replica that reopens it repeats no number. */
  readonly counters: Counters;
  /** Whether this node leads and has no reason to doubt it. */
  readonly hasValidTerm: boolean;
  readonly transfers: TransferStatus;
  /** Monotonic milliseconds. */
  now(): number;
  wallNow(): number;
  /** Polls the replica again no later than `time`. */
  wakeAt(time: number): void;
  /** Whether `time` has come. If not, this calls `wakeAt()`. */
  isDue(time: number): boolean;
  /** Messages may be lost. The recipient can be this member or `SHARED_STORAGE`. */
  send(to: string, message: Message): void;
  /** Applies a request to this member's acceptor. `Replica.onStored()` receives the result. */
  store(request: Write): void;
  /**
   * Keeps a copy on this device, if there is somewhere to keep it. Calls `onSaved` later in either
   * case, and in the order of these calls.
   */
  save(saved: Omit<Saved, 'skewMs'>, onSaved: () => void): void;
  /** Tells the application what a merge has changed. */
  rollBack(rollback: Rollback): void;
  /** Whether a member is known to have left or crashed. */
  hasDeparted(instance: string): boolean;
  fault(code: FaultCode, message: string, cause?: unknown): void;
}

/** Large messages travel in parts, and are repaired along the way (R33). */
export interface TransferStatus {
  /** Whether such a message is under way. Another one of its kind would be lost. */
  isSending(to: string, kind: TransferKind): boolean;
  /** Stops sending such a message. It may have arrived already. */
  cancel(to: string, kind: TransferKind): void;
  /** If such a message is arriving, how much of it has, from 0 to 1. */
  progressOf(kind: TransferKind): number | undefined;
  /** When a transfer to or from any of these members last made progress. */
  movedAt(isIncluded?: (instance: string) => boolean): number;
}

/** The highest numbers that this member has used or seen. */
export interface Counters {
  callId: number;
  ballot: number;
  revision: number;
  transfer: number;
  /** Names journals, so that a voter that has deleted its own returns as a different voter (R6). */
  journal: number;
}

/** The address, and the voter id, of the journal that all tabs share. */
export const SHARED_STORAGE = 'shared storage';

export type Rollback = Omit<RollbackEvent<unknown>, keyof Event>;
