import { checkToken, type FencingToken } from '../base/token.ts';

/** Why a fence refuses a token. */
export type FenceRefusal = 'stale' | 'conflict' | 'foreign';

/** The outcome of checking a token. */
export type FenceVerdict = 'admitted' | FenceRefusal;

/**
 * Applies the rule that all fences share. Use it to build a custom fence, which must store an
 * admitted token atomically with the effect, and throw a {@link FencedError} for any other. Without
 * that error, a restarted cluster never learns that its epochs are below the mark.
 *
 * @param mark - The high-water mark: the newest admitted token, or `null` if there is none.
 * @param token - The token to check.
 * @returns `admitted`, or the reason for rejecting the token.
 * @throws DoyenError `bad-token` if the token is malformed.
 * @example
 * const verdict = judge(mark, token);
 * const highestEpoch = mark?.epoch ?? 0;
 * if (verdict !== 'admitted') throw new FencedError(token, { verdict, highestEpoch });
 * mark = token;
 */
export function judge(mark: FencingToken | null, token: FencingToken): FenceVerdict {
  return verdictOn(checkToken(token), mark);
}

/** Like {@link judge}, for a token that is already validated. */
export function verdictOn(token: FencingToken, mark: FencingToken | null): FenceVerdict {
  if (mark === null) return 'admitted';
  if (token.cluster !== mark.cluster) return 'foreign';
  if (token.epoch > mark.epoch) return 'admitted';
  if (token.epoch !== mark.epoch) return 'stale';
  return token.holder === mark.holder ? 'admitted' : 'conflict';
}
