import { checkValue, type Rule } from '@doyen/core/internal';
import type * as Y from 'yjs';
import type { DocumentsFactory } from '../types.ts';
import { type Adapter, type AdapterListener, adapt } from './adapters.ts';

/** One provider, and its use of the socket that the factory has opened. */
export interface Lease {
  readonly adapter: Adapter;
  /** Whether no other document uses its socket. */
  readonly isAlone: boolean;
  /** Whether it keeps a socket open beside the one that documents share. */
  isDisplaced(): boolean;
  /** Destroys the provider. A socket that is not reusable closes, unless others are using it. */
  release(options: { readonly isReusable: boolean }): void;
}

/** One run of the factory, which usually stands for one socket. */
interface Run {
  readonly controller: AbortController;
  readonly create: ReturnType<DocumentsFactory>;
  /**
   * - `shared`: it serves any number of documents on its socket.
   * - `single`: it serves one document at a time.
   * - `any`: each of its providers opens a socket, so no other run is needed.
   * - `retired`: it gets no more providers, and ends with its last one.
   */
  use: 'shared' | 'single' | 'any' | 'retired';
  providerCount: number;
}

/** Runs the app's factory when a socket is needed, and creates providers with its result. */
export class Providers {
  /** Set if the factory threw the last time that it ran. */
  failure: { readonly error: unknown } | undefined;
  readonly #user: string;
  readonly #factory: DocumentsFactory;
  readonly #runs = new Set<Run>();

  constructor(user: string, factory: DocumentsFactory) {
    this.#user = user;
    this.#factory = factory;
  }

  /** @throws Whatever the app's code throws, or a TypeError if it returns something unusable. */
  open(name: string, doc: Y.Doc, wantsOwnSocket: boolean, listener: AdapterListener): Lease {
    const run = this.#runFor(wantsOwnSocket ? 'single' : 'shared');
    const { create } = run;
    const adapter = adapt(create(name, doc), listener);
    run.providerCount += 1;
    if (adapter.hasOwnSocket) run.use = 'any';

    return {
      adapter,
      isAlone: adapter.hasOwnSocket || run.use === 'single',
      isDisplaced: () => !adapter.hasOwnSocket && (run.use === 'single' || run.use === 'retired'),
      release: ({ isReusable }) => {
        // This comes first, because a provider says goodbye on the factory's socket.
        adapter.destroy();
        run.providerCount -= 1;
        if (!isReusable || run.use === 'retired') this.#stopIfUnused(run);
      },
    };
  }

  stopUnused(): void {
    for (const run of this.#runs) this.#stopIfUnused(run);
  }

  /** Makes every later provider use a new socket. */
  retire(): void {
    for (const run of this.#runs) run.use = 'retired';
    this.stopUnused();
  }

  #stopIfUnused(run: Run): void {
    if (run.providerCount === 0 && this.#runs.delete(run)) run.controller.abort();
  }

  #runFor(use: 'shared' | 'single'): Run {
    for (const run of this.#runs) {
      const isFree = run.use === 'shared' || run.providerCount === 0;
      if (run.use === 'any' || (run.use === use && isFree)) return run;
    }

    const controller = new AbortController();
    const factory = this.#factory;
    try {
      const create = factory({ user: this.#user, signal: controller.signal });
      checkValue("the factory's result", create, CREATE, 'sharedDocuments()');
      const run = { controller, create, use, providerCount: 0 };
      this.#runs.add(run);
      this.failure = undefined;
      return run;
    } catch (error) {
      this.failure = { error };
      controller.abort(error);
      throw error;
    }
  }
}

const CREATE: Rule = {
  type: 'function',
  expected: 'a function (name, doc) that creates a provider, and not a promise of one',
};
