import { MAX_EPOCH } from './epoch.ts';
import { DoyenError } from './error.ts';
import { formatValue, isName, NAME } from './validation.ts';

/** Identifies the term behind a write, so that a fence can reject writes from older leaders. */
export interface FencingToken {
  readonly cluster: string;
  /** A positive integer. The token with the higher epoch is newer. */
  readonly epoch: number;
  /** The leader's `instance`, which distinguishes two nodes with the same id. */
  readonly holder: string;
}

/**
 * Validates and copies an untrusted token.
 * @throws DoyenError `bad-token`.
 */
export function checkToken(token: FencingToken): FencingToken {
  const { cluster, epoch, holder } = (token ?? {}) as Partial<FencingToken>;
  if (!isEpoch(epoch)) throw badToken(`epoch must be an integer, 1 to ${MAX_EPOCH}`, epoch);
  if (!isName(cluster)) throw badToken(`cluster must be ${NAME.expected}`, cluster);
  if (!isName(holder)) throw badToken(`holder must be ${NAME.expected}`, holder);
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
