import { DoyenError } from '../base/error.ts';
import { checkFormat } from '../base/stored-format.ts';
import { checkToken, type FencingToken } from '../base/token.ts';
import { checkValue, FUNCTION } from '../base/validation.ts';
import { FencedError } from './fenced-error.ts';
import { verdictOn } from './verdict.ts';

/** Options common to all fences that store a high-water mark. */
export interface FenceOptions {
  /**
   * The only cluster whose tokens are admitted.
   * @defaultValue the cluster of the first token
   */
  readonly cluster?: string;
}

/**
 * Returns the high-water mark after admitting `token`, which must already be validated.
 * @throws FencedError if the token is rejected.
 */
export function raiseMark({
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
 * Validates a high-water mark read from storage.
 * @throws DoyenError `storage-corrupt` if it is invalid, or `outdated-version` if a newer release
 * wrote it. The stored value is left untouched.
 */
export function storedMark(value: unknown): FencingToken {
  checkFormat(value, 'The stored high-water mark');
  try {
    return checkToken(value as FencingToken);
  } catch (cause) {
    throw new DoyenError(
      'storage-corrupt',
      'the stored high-water mark is invalid; nothing changed',
      {
        cause,
      },
    );
  }
}

/** Call before raising the high-water mark. @throws TypeError if `effect` is not a function. */
export function checkEffect(effect: unknown): void {
  checkValue('effect', effect, FUNCTION, 'fence.admit()');
}
