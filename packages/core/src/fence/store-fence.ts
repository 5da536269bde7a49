import { DoyenError } from '../base/error.ts';
import { checkToken, type FencingToken } from '../base/token.ts';
import { checkRequired, NAME, type Rules, withMethods } from '../base/validation.ts';
import { TIMED_OUT, within } from '../base/within.ts';
import { SYSTEM_CLOCK } from '../platform/system-clock.ts';
import { MAX_STORE_MS } from '../store/record.ts';
import type { Store } from '../store/store.ts';
import type { FunctionFence } from './fence.ts';
import { checkEffect, type FenceOptions, raiseMark, storedMark } from './mark.ts';
import { Mutex } from './mutex.ts';

/** Options for {@link storeFence}. */
export interface StoreFenceOptions extends FenceOptions {
  /** Persists the high-water mark, for example `fileStore(path)`. */
  readonly store: Store;
  /** The high-water mark's key in the store. Use one per resource. @defaultValue `'fence'` */
  readonly key?: string;
}

/**
 * Creates a fence for a resource that only this process writes, such as a file.
 *
 * The high-water mark is persisted before an effect starts. Effects run one at a time, so an effect
 * that awaits another effect on the same fence deadlocks.
 *
 * Two fences on the same record see each other's high-water mark, but cannot stop each other's
 * running effects. If several processes write the resource, put it behind one `nodeGuard()`, or use
 * a fence inside the resource, such as `redisFence()`.
 *
 * @param options - The store and key for the high-water mark.
 * @returns A fence whose effects are functions.
 * @throws TypeError or RangeError if an option is unknown or invalid.
 * @example
 * const fence = storeFence({ store: fileStore('report.fence'), cluster: 'reports' });
 * await fence.admit(term.token, () => writeFile('report.txt', report));
 */
export function storeFence(options: StoreFenceOptions): FunctionFence {
  checkRequired(RULES, options, ['store'], 'storeFence()');
  const { key = 'fence' } = options;
  return new StoreFence({ ...options, key });
}

class StoreFence implements FunctionFence {
  readonly #options: StoreFenceOptions & { readonly key: string };
  readonly #mutex = new Mutex();
  /** The epoch of the last mark that this fence has written successfully. */
  #durableEpoch = 0;
  #lastRead: Promise<unknown> = Promise.resolve();
  #nextRead: Promise<number> | null = null;

  constructor(options: StoreFenceOptions & { readonly key: string }) {
    this.#options = options;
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
    return this.#mutex.run(async () => {
      await this.#raise(checked);
      return effect();
    });
  }

  /** Calls made during a read share the next read, so that none returns a stale value. */
  highestEpoch(): Promise<number> {
    if (this.#nextRead) return this.#nextRead;
    const reading = this.#lastRead.then(() => {
      this.#nextRead = null;
      return this.#read();
    });
    this.#nextRead = reading;
    // The caller gets the failure, which must not fail the next read too.
    this.#lastRead = reading.catch(() => undefined);
    return reading;
  }

  async #read(): Promise<number> {
    const { store, key } = this.#options;
    return decode(await awaitStore(store.read(key)))?.epoch ?? 0;
  }

  /** The caller must hold the mutex. */
  async #raise(token: FencingToken): Promise<void> {
    const { store, key, cluster } = this.#options;
    const previous = await awaitStore(store.read(key));
    const mark = decode(previous);
    const next = raiseMark({ mark, token, cluster });
    // Reading the mark does not prove that it is durable: its write may have failed in `fsync`.
    if (next.epoch === mark?.epoch && next.epoch === this.#durableEpoch) return;
    await awaitStore(store.write(key, encode(next), previous));
    this.#durableEpoch = next.epoch;
  }
}

/** Operations take turns, so one that never settled would block the fence permanently. */
async function awaitStore<T>(operation: Promise<T>): Promise<T> {
  const result = await within(MAX_STORE_MS, operation, { clock: SYSTEM_CLOCK });
  if (result !== TIMED_OUT) return result;
  const message = `storeFence(): the store timed out after ${MAX_STORE_MS} ms; the effect did not run`;
  throw new DoyenError('storage-failed', message);
}

function encode({ cluster, epoch, holder }: FencingToken): Uint8Array {
  return new TextEncoder().encode(JSON.stringify({ cluster, epoch, holder }));
}

function decode(bytes: Uint8Array | null): FencingToken | null {
  return bytes && storedMark(tryParse(new TextDecoder().decode(bytes)));
}

/** Returns `undefined` for invalid JSON, which `storedMark()` then rejects. */
function tryParse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    // Invalid JSON is reported like any other damaged record.
    return undefined;
  }
}

const RULES: Rules<StoreFenceOptions> = {
  cluster: NAME,
  store: /* @__PURE__ */ withMethods('read', 'write'),
  key: NAME,
};
