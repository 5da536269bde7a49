import { CLOSE } from './protocol.ts';

/** The close code for each reason to reject a client. */
const REFUSALS = {
  'broken frame': 1002,
  'broken text': 1007,
  'too many fragments': CLOSE.policy,
  'text only': CLOSE.binary,
  'origin not allowed': CLOSE.policy,
  'message too large': CLOSE.tooBig,
  overloaded: CLOSE.overloaded,
  'too many rooms': CLOSE.overloaded,
  'slow reader': CLOSE.overloaded,
  'authorization timed out': CLOSE.overloaded,
  'authorization unavailable': CLOSE.overloaded,
  malformed: CLOSE.malformed,
  unauthorized: CLOSE.unauthorized,
  removed: CLOSE.unauthorized,
  'no authorize': CLOSE.unauthorized,
  'no hello': CLOSE.timeout,
  'too many sockets of this address': CLOSE.rateLimited,
  'too many sockets of this user': CLOSE.rateLimited,
  flood: CLOSE.rateLimited,
  'room full': CLOSE.roomFull,
} as const;

/** The close code for every reason to close a socket. */
const CODES = {
  ...REFUSALS,
  bye: CLOSE.bye,
  idle: CLOSE.goingAway,
  restart: CLOSE.restart,
  replaced: CLOSE.replaced,
  'permission expired': CLOSE.timeout,
} as const;

/** A code and a reason to close a socket with. */
export interface Closing {
  readonly code: number;
  readonly reason: string;
}

export type Reason = keyof typeof CODES;

export const closing = (reason: Reason): Closing => ({ code: CODES[reason], reason });

export const REFUSAL_REASONS: readonly string[] = Object.keys(REFUSALS);

export const isRefusal = ({ reason }: Closing): boolean => REFUSAL_REASONS.includes(reason);

export const CLOSE_CODES: readonly number[] = [...new Set(Object.values(CODES))];
