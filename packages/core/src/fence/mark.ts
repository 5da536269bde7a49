import { DoyenError } from '../base/error.ts';
import { checkToken, type FencingToken } from '../base/token.ts';
import { checkValue, FUNCTION } from '../base/validation.ts';
import { FencedError } from './fenced-error.ts';
import { verdictOn } from './verdict.ts';

/** Options of every kind of fence. */
export interface FenceOptions {
  /**
   * Name of the only cluster that is admitted.
   * @defaultValue that of the first token that comes
   */
  readonly cluster?: string;
}

/**
 * The mark of a fence once it has admitted `token`, which its caller has checked.
 * @throws FencedError when the fence has to refuse the token.
 */
export function raised({
  mark,
  token,
  cluster = token.cluster,
}: {
  readonly mark: FencingToken | null;
  readonly token: FencingToken;
  readonly cluster: string | undefined;
}): FencingToken {
  const verdict = token.cluster === cluster ? verdictOn(token, mark) : 'foreign';
  if (verdict === 'admitted') return token;
  throw new FencedError(token, { verdict, highestEpoch: mark?.epoch ?? 0 });
}

/**
 * Checks a mark that a resource has stored.
 * @throws DoyenError `storage-corrupt` when the stored value is no mark; the fence leaves it as it is.
 */
export function storedMark(value: unknown): FencingToken {
  try {
    return checkToken(value as FencingToken);
  } catch (cause) {
    throw new DoyenError('storage-corrupt', 'what a fence has stored is no mark; nothing changed', {
      cause,
    });
  }
}

/** To be called before the fence raises its mark. @throws TypeError when `effect` is no function. */
export function checkEffect(effect: unknown): void {
  checkValue('effect', effect, FUNCTION, 'fence.admit()');
}
