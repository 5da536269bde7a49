import { checkValue, type Rule } from '@doyen/core/internal';
import type * as Y from 'yjs';
import type { DocumentsFactory } from '../types.ts';
import { type Adapter, type AdapterListener, adapt } from './adapters.ts';

/** Runs the app's factory when a provider is needed, and creates providers with its result. */
export class Providers {
  /** Set if the factory threw the last time that it ran. */
  failure: { readonly error: unknown } | undefined;
  readonly #user: string;
  readonly #factory: DocumentsFactory;
  #run: { controller: AbortController; create: ReturnType<DocumentsFactory> } | undefined;

  constructor(user: string, factory: DocumentsFactory) {
    this.#user = user;
    this.#factory = factory;
  }

  /** @throws Whatever the app's code throws, or a TypeError if it returns something unusable. */
  open(name: string, doc: Y.Doc, listener: AdapterListener): Adapter {
    this.#run ??= this.#start();
    const { create } = this.#run;
    return adapt(create(name, doc), listener);
  }

  /** Call it once the providers are destroyed, because they say goodbye on the factory's socket. */
  stop(): void {
    this.#run?.controller.abort();
    this.#run = undefined;
  }

  #start(): { controller: AbortController; create: ReturnType<DocumentsFactory> } {
    const controller = new AbortController();
    const factory = this.#factory;
    try {
      const create = factory({ user: this.#user, signal: controller.signal });
      checkValue("the factory's result", create, CREATE, 'sharedDocuments()');
      this.failure = undefined;
      return { controller, create };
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
