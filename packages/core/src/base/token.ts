import { MAX_EPOCH } from './epoch.ts';
import { DoyenError } from './error.ts';
import { formatValue, isName, NAME } from './validation.ts';

/** What a fence checks: which term of which cluster an effect belongs to. */
export interface FencingToken {
  readonly cluster: string;
  /** Integer from 1; what makes one token newer than another. */
  readonly epoch: number;
  /** Instance of the leader, so that two nodes of one id are told apart. */
  readonly holder: string;
}

/**
 * Checks and copies a token: callers and clients can give any value as one.
 * @throws DoyenError `bad-token`, and nothing changed.
 */
export function checkToken(token: FencingToken): FencingToken {
  const { cluster, epoch, holder } = (token ?? {}) as Partial<FencingToken>;
  if (!isEpoch(epoch)) throw badToken(`epoch must be an integer, 1 to ${MAX_EPOCH}`, epoch);
  if (!isName(cluster)) throw badToken(`cluster must be ${NAME[1]}`, cluster);
  if (!isName(holder)) throw badToken(`holder must be ${NAME[1]}`, holder);
  return { cluster, epoch, holder };
}

function isEpoch(epoch: unknown): epoch is number {
  return Number.isSafeInteger(epoch) && (epoch as number) >= 1 && (epoch as number) <= MAX_EPOCH;
}

function badToken(expectation: string, value: unknown): DoyenError {
  return new DoyenError(
    'bad-token',
    `Invalid fencing token: ${expectation}, got ${formatValue(value)}. Pass term.token unchanged.`,
  );
}
