import { checkToken, type FencingToken } from '../base/token.ts';
import { checkRequired, NAME, type Rules, withMethods } from '../base/validation.ts';
import type { Store } from '../store/store.ts';
import type { FunctionFence } from './fence.ts';
import { checkEffect, type FenceOptions, raised, storedMark } from './mark.ts';
import { Section } from './section.ts';

/** Options of `storeFence()`. */
export interface StoreFenceOptions extends FenceOptions {
  /** Keeps the mark, for example in a file: `fileStore(path)`. */
  readonly store: Store;
  /** Key of the mark in the store; each resource has its own. @defaultValue `'fence'` */
  readonly key?: string;
}

/**
 * A fence for a resource that only this process writes, such as a file: the mark is durable before the effect
 * begins, and effects run one at a time. An effect holds the resource until it has settled, so it
 * must not wait for another effect of the same fence.
 *
 * The fence reads the mark before each effect, so it also sees a mark that another fence on the same record
 * has raised; but it cannot stop an effect that the other fence has begun. Where several processes write the
 * same resource, let one of them guard it (`nodeGuard()`), or use a fence inside the resource.
 */
export function storeFence(options: StoreFenceOptions): FunctionFence {
  checkRequired(RULES, options, ['store'], 'storeFence()');
  const { key = 'fence' } = options;
  return new StoreFence({ ...options, key });
}

class StoreFence implements FunctionFence {
  readonly #options: StoreFenceOptions & { readonly key: string };
  readonly #section = new Section();
  #lastReading: Promise<unknown> = Promise.resolve();
  #nextReading: Promise<number> | null = null;

  constructor(options: StoreFenceOptions & { readonly key: string }) {
    this.#options = options;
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
    return this.#section.run(async () => {
      await this.#raise(checked);
      return effect();
    });
  }

  /** Calls that come during a reading of the store share the next one, so that none gets an older mark. */
  highestEpoch(): Promise<number> {
    if (this.#nextReading) return this.#nextReading;
    const reading = this.#lastReading.then(() => {
      this.#nextReading = null;
      return this.#read();
    });
    this.#nextReading = reading;
    this.#lastReading = reading.catch(() => undefined);
    return reading;
  }

  async #read(): Promise<number> {
    const { store, key } = this.#options;
    return decoded(await store.read(key))?.epoch ?? 0;
  }

  /** To be called only within the section. */
  async #raise(token: FencingToken): Promise<void> {
    const { store, key, cluster } = this.#options;
    const previous = await store.read(key);
    const mark = decoded(previous);
    const next = raised({ mark, token, cluster });
    if (next.epoch !== mark?.epoch) await store.write(key, encoded(next), previous);
  }
}

function encoded({ cluster, epoch, holder }: FencingToken): Uint8Array {
  return new TextEncoder().encode(JSON.stringify({ cluster, epoch, holder }));
}

function decoded(bytes: Uint8Array | null): FencingToken | null {
  return bytes && storedMark(parsed(new TextDecoder().decode(bytes)));
}

/** Gives `undefined`, which `storedMark` refuses, when `text` is no JSON. */
function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

const RULES: Rules<StoreFenceOptions> = {
  cluster: NAME,
  store: /* @__PURE__ */ withMethods('read', 'write'),
  key: NAME,
};
