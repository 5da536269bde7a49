import type { FaultCode, Member } from '../base.ts';
import type { RollbackEvent } from '../types.ts';
import type { Message, Write } from './messages.ts';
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
  /** Whether the state is that of a `joinRoom()` with a `server`. */
  readonly expectsServer: boolean;
  /** Whether that room also has `signaling`, so that its members carry each other's calls. */
  readonly hasSignaling: boolean;
  /** Whether `save()` keeps anything. */
  readonly savesCopy: boolean;
  /** Whether this node leads and has no reason to doubt it. */
  readonly hasValidTerm: boolean;
  /** Monotonic milliseconds. */
  now(): number;
  wallNow(): number;
  /** Polls the replica again no later than `time`. */
  wakeAt(time: number): void;
  /** Whether `time` has come. If not, this calls `wakeAt()`. */
  isDue(time: number): boolean;
  /**
   * Messages may be lost. The recipient can be this member or `SHARED_STORAGE`.
   *
   * @param onEnd - Called later, once the returned transfer has succeeded, failed or been canceled.
   * @returns `null` if the message has left in one piece.
   */
  send(to: string, message: Message, onEnd?: () => void): Transfer | null;
  /** Applies a request to this member's acceptor. `Replica.onStored()` receives the result. */
  store(request: Write): void;
  /**
   * Keeps a copy on this device, if there is somewhere to keep it. Calls `onSaved` later in either
   * case, and in the order of these calls.
   */
  save(copy: NewCopy, onSaved?: () => void): void;
  /** Tells the application what a merge has changed. */
  rollBack(rollback: Rollback): void;
  /**
   * Whether a member may speak for any user. Only a room with a server has members that may not
   * (D27, D28).
   */
  trusts(instance: string): boolean;
  /** Whether a member is the room's server. */
  isServer(instance: string): boolean;
  /** The round trip to a member if one of the two is the room's server, and otherwise 0. */
  serverRoundTripMs(instance: string): number;
  /** Whether a member is known to have left or crashed. */
  hasDeparted(instance: string): boolean;
  /**
   * Also finds a member that left while its message was queued, as an unloading page does (R38f).
   */
  findSender(instance: string): Member | undefined;
  /** Whether messages to a member are relayed only because its link has yet to open. */
  isConnecting(instance: string): boolean;
  fault(code: FaultCode, message: string, cause?: unknown): void;
}

export type NewCopy = Omit<Saved, 'skewMs'> & {
  /**
   * Whether it has the calls of all the copies that this page has inherited, so that it can replace
   * them.
   */
  readonly isComplete: boolean;
};

/**
 * A large message on its way, in parts that are repaired as needed (R33). Until it ends, another
 * message of its type to the same member is lost. Only the recipient's reply proves that it has
 * arrived.
 */
export interface Transfer {
  cancel(): void;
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
