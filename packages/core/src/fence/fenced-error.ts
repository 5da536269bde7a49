import { DoyenError } from '../base/error.ts';
import type { FencingToken } from '../base/token.ts';
import type { FenceRefusal } from './verdict.ts';

/**
 * A fence has refused a token: its holder leads no more, and nothing changed. `code` is `fenced`.
 */
export class FencedError extends DoyenError {
  static {
    FencedError.prototype.name = 'FencedError';
  }

  /** `stale`: an older epoch; `conflict`: another holder of this one; `foreign`: another cluster. */
  readonly verdict: FenceRefusal;
  /** Epoch of the fence's mark. 0 when `foreign`: epochs of different clusters compare to nothing. */
  readonly highestEpoch: number;

  constructor(
    token: FencingToken,
    { verdict, highestEpoch }: { readonly verdict: FenceRefusal; readonly highestEpoch: number },
  ) {
    super('fenced', `${MEANING[verdict](token, highestEpoch)}; nothing changed`);
    this.verdict = verdict;
    this.highestEpoch = verdict === 'foreign' ? 0 : highestEpoch;
  }
}

const MEANING: Readonly<
  Record<FenceRefusal, (token: FencingToken, highestEpoch: number) => string>
> = {
  stale: ({ epoch }, highestEpoch) =>
    `epoch ${epoch} is over: the fence has admitted epoch ${highestEpoch}`,
  conflict: ({ epoch }) => `another holder of epoch ${epoch} came first`,
  foreign: ({ cluster }) => `the fence is not of cluster ${JSON.stringify(cluster)}`,
};
