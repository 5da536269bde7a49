import type { DurableObjectStorage } from '../../../src/store/durable-object-storage.ts';
import { durableObjectStore } from '../../../src/store/index.ts';
import { journalContract, storeContract } from '../../../src/testing/index.ts';
import type { Socket } from '../../../src/transport/websocket/index.ts';
import { testLinks } from './links.ts';
import { type Result, resultsOf } from './results.ts';

type WorkerSocket = Socket & { accept(): void };
declare const WebSocketPair: new () => { readonly 0: WorkerSocket; readonly 1: WorkerSocket };

interface Context {
  readonly storage: DurableObjectStorage & { deleteAll(): Promise<void> };
}

/** A Durable Object that runs the contracts and responds with the results. */
export class Tester {
  readonly #storage: Context['storage'];

  constructor({ storage }: Context) {
    this.#storage = storage;
  }

  async fetch({ url }: Request): Promise<Response> {
    if (url.endsWith('/journal')) return Response.json(await this.#testJournal());
    return Response.json(url.endsWith('/store') ? await this.#testStore() : await testSockets());
  }

  #testJournal(): Promise<Result[]> {
    const erase = () => this.#storage.deleteAll();
    const setup = () => ({ open: durableObjectStore(this.#storage).journal, erase });
    return resultsOf((suite) => journalContract({ suite, setup, teardown: erase }));
  }

  #testStore(): Promise<Result[]> {
    const storage = this.#storage;
    const setup = async () => {
      await storage.deleteAll();
      return { open: () => durableObjectStore(storage) };
    };
    return resultsOf((suite) => storeContract({ suite, setup }));
  }
}

/** Connects the dialer and the listener through a `WebSocketPair` inside this object. */
function testSockets(): Promise<Result[]> {
  return testLinks((accept) => ({
    url: 'ws://pair',
    WebSocket: function dial() {
      const { 0: near, 1: far } = new WebSocketPair();
      far.accept();
      accept(far);
      near.accept();
      return near;
    } as never,
    close: () => undefined,
  }));
}

interface Environment {
  readonly TESTER: {
    idFromName(name: string): unknown;
    get(id: unknown): { fetch(request: Request): Promise<Response> };
  };
}

export default {
  fetch: (request: Request, { TESTER }: Environment): Promise<Response> =>
    TESTER.get(TESTER.idFromName('one')).fetch(request),
};
