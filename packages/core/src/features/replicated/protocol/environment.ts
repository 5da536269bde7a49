import type { FaultCode } from '../../../base/fault.ts';
import type { Member } from '../../../base/member.ts';
import type { RollbackEvent } from '../types.ts';
import type { Json } from '../value/json.ts';
import type { Message, Request } from './messages.ts';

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
  readonly members: readonly Member[];
  /** Whether this node leads and has no reason to doubt it. */
  readonly hasValidTerm: boolean;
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
  store(request: Request): void;
  /** Shows a committed value to the application. */
  publish(value: Json, rollback: Rollback | null): void;
  fault(code: FaultCode, message: string, cause?: unknown): void;
}

/** The address, and the voter id, of the journal that all tabs share. */
export const SHARED_STORAGE = 'shared storage';

export type Rollback = Omit<RollbackEvent<unknown>, keyof Event>;
