import { checkToken, type FencingToken } from '../base/token.ts';
import { checkOptions, NAME } from '../base/validation.ts';
import type { FunctionFence } from './fence.ts';
import { checkEffect, type FenceOptions, raised } from './mark.ts';
import { Section } from './section.ts';

/**
 * A fence for a resource that ends with this page or process. Effects run one at a time: an
 * asynchronous one holds the resource until it has settled, so it must not wait for another effect
 * of the same fence.
 */
export function memoryFence(options: FenceOptions = {}): FunctionFence {
  checkOptions<FenceOptions>({ cluster: NAME }, options, 'memoryFence()');
  return new MemoryFence(options);
}

class MemoryFence implements FunctionFence {
  readonly #cluster: string | undefined;
  readonly #section = new Section();
  #mark: FencingToken | null = null;

  constructor({ cluster }: FenceOptions) {
    this.#cluster = cluster;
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
    return this.#section.run(() => {
      this.#mark = raised({ mark: this.#mark, token: checked, cluster: this.#cluster });
      return effect();
    });
  }

  async highestEpoch(): Promise<number> {
    return this.#mark?.epoch ?? 0;
  }
}
