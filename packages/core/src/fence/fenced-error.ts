import { DoyenError } from '../base/error.ts';
import type { FencingToken } from '../base/token.ts';
import type { FenceRefusal } from './verdict.ts';

/** Thrown when a fence rejects a token. The effect did not run. `code` is `fenced`. */
export class FencedError extends DoyenError {
  static {
    FencedError.prototype.name = 'FencedError';
  }

  /**
   * `stale`: an older epoch; `conflict`: another holder of this one; `foreign`: another cluster.
   */
  readonly verdict: FenceRefusal;
  /**
   * The fence's high-water mark. 0 if `foreign`, because epochs are not comparable across clusters.
   */
  readonly highestEpoch: number;

  constructor(
    token: FencingToken,
    { verdict, highestEpoch }: { readonly verdict: FenceRefusal; readonly highestEpoch: number },
  ) {
    super('fenced', `${MESSAGES[verdict](token, highestEpoch)}; nothing changed`);
    this.verdict = verdict;
    this.highestEpoch = verdict === 'foreign' ? 0 : highestEpoch;
  }
}

const MESSAGES: Readonly<
  Record<FenceRefusal, (token: FencingToken, highestEpoch: number) => string>
> = {
  stale: ({ epoch }, highestEpoch) =>
    `epoch ${epoch} is stale: the fence has admitted epoch ${highestEpoch}`,
  conflict: ({ epoch }) => `the fence has already admitted another holder of epoch ${epoch}`,
  foreign: ({ cluster }) => `the fence does not belong to cluster ${JSON.stringify(cluster)}`,
};
