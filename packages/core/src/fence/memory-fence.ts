import { checkToken, type FencingToken } from '../base/token.ts';
import { checkOptions, NAME } from '../base/validation.ts';
import type { FunctionFence } from './fence.ts';
import { checkEffect, type FenceOptions, raiseMark } from './mark.ts';
import { Mutex } from './mutex.ts';

/**
 * Creates a fence for a resource that does not outlive this page or process.
 *
 * Effects run one at a time, so an effect that awaits another effect on the same fence deadlocks.
 *
 * @param options - Optionally restricts the fence to one cluster.
 * @returns A fence whose effects are functions.
 * @throws TypeError or RangeError if an option is unknown or invalid.
 * @example
 * const fence = memoryFence({ cluster: 'orders' });
 * await fence.admit(term.token, () => orders.push(order));
 */
export function memoryFence(options: FenceOptions = {}): FunctionFence {
  checkOptions<FenceOptions>({ cluster: NAME }, options, 'memoryFence()');
  return new MemoryFence(options);
}

class MemoryFence implements FunctionFence {
  readonly #cluster: string | undefined;
  readonly #mutex = new Mutex();
  #mark: FencingToken | null = null;

  constructor({ cluster }: FenceOptions) {
    this.#cluster = cluster;
  }

  /** Without a tag, Vue would wrap this in a proxy, which cannot reach private fields. */
  get [Symbol.toStringTag](): string {
    return 'Fence';
  }

  async open(token: FencingToken): Promise<void> {
    await this.admit(token, () => undefined);
  }

  async admit<Result>(
    token: FencingToken,
    effect: () => Result | PromiseLike<Result>,
  ): Promise<Result> {
    const checked = checkToken(token);
    checkEffect(effect);
    return this.#mutex.run(() => {
      this.#mark = raiseMark({ mark: this.#mark, token: checked, cluster: this.#cluster });
      return effect();
    });
  }

  async highestEpoch(): Promise<number> {
    return this.#mark?.epoch ?? 0;
  }
}
