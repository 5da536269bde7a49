import { DoyenError } from '../../../base/error.ts';
import { checkValue, FUNCTION } from '../../../base/validation.ts';
import { cloneValue, findMethod, methodsOf, toPostedError } from '../../service/delegate.ts';
import type { CallScope } from '../../service/index.ts';
import { checkFailOptions } from '../fail-options.ts';
import { resourceError } from '../resource-error.ts';
import type { Factory, FactoryResult, FailOptions } from '../types.ts';
import type {
  CallMessage,
  Envelope,
  OpenMessage,
  PageMessage,
  ReplyMessage,
  WorkerMessage,
} from './messages.ts';
import { ReadAhead } from './read-ahead.ts';
import { takeOver } from './takeover.ts';

/**
 * Serves a factory to the page that started this worker with `inWorker()`. Outside a dedicated worker
 * it does nothing.
 *
 * A previous leader's worker cannot overwrite what this one stores in OPFS, IndexedDB or Cache Storage,
 * and opening a file needs no retry loop. Read and write storage inside the factory, not before it.
 *
 * The page usually terminates the worker without aborting `signal`, so do not rely on cleanup,
 * including a function that the factory returns.
 *
 * @param factory - The same kind of function that `shared()` takes.
 * @returns The factory, so that the page can import its type.
 * @throws TypeError if `factory` is not a function.
 * @example
 * export default expose(async ({ publish }: Context<string[]>) => {
 *   const db = await openDatabase();
 *   return { add: (text: string) => publish(db.insert(text)) };
 * });
 */
export function expose<Api extends FactoryResult<Api>, Value = undefined>(
  factory: Factory<Api, Value>,
): Factory<Api, Value> {
  checkValue('factory', factory, FUNCTION, 'expose()');
  if ('DedicatedWorkerGlobalScope' in globalThis) {
    const server = new WorkerServer(factory as Factory<unknown, unknown>);
    addEventListener('message', ({ data }: MessageEvent<Envelope<PageMessage> | null>) => {
      if (data?.doyen) server.onMessage(data.doyen);
    });
    // The page waits for this, because a message that arrives during a top-level `await` is lost.
    post({ type: 'hello' });
  }
  return factory;
}

interface RunningCall {
  readonly id: number;
  readonly operation: string;
  readonly controller: AbortController;
  iterator?: AsyncIterator<unknown>;
  readAhead?: ReadAhead;
}

class WorkerServer {
  readonly #factory: Factory<unknown, unknown>;
  readonly #lifetime = new AbortController();
  readonly #calls = new Map<number, RunningCall>();
  readonly #scopes = new Map<string, { controller: AbortController; scope: CallScope }>();
  #name = '';
  #methods: object = {};
  /** The latest request, until the page has been told that it does not block. */
  #turn: { id: number; timer: ReturnType<typeof setTimeout> } | undefined;

  constructor(factory: Factory<unknown, unknown>) {
    this.#factory = factory;
  }

  onMessage(message: PageMessage): void {
    if (this.#lifetime.signal.aborted) return;
    // The previous turn's timer may not have fired yet. If this message then blocked, the page would
    // blame the previous one.
    this.#acknowledge();
    if (message.type === 'open') void this.#open(message);
    else if (message.type === 'call') this.#call(message);
    else if (message.type === 'release') this.#release(message.scopeId);
    else if (message.type === 'next') this.#next(message.id, message.callId);
    else if (message.type === 'abort') this.#abort(message.id);
    else post({ type: 'pong', id: message.id });
  }

  async #open({ name, cluster, key, epoch, previous }: OpenMessage): Promise<void> {
    const { signal } = this.#lifetime;
    // A value that cannot be cloned is sent in part only if it is the `cause` of an error.
    const pack = (error: unknown) => toPostedError(resourceError(name, error), name);
    const fail = (error: unknown, options?: FailOptions) =>
      post({ type: 'fail', error: pack(error), retry: checkFailOptions(options) });
    const publish = (value: unknown) => this.#postValue({ type: 'publish', value }, 'publish()');
    this.#name = name;
    try {
      await takeOver(cluster, epoch, {
        onExit: (reason) => {
          post({ type: reason });
          this.#lifetime.abort(
            reason === 'cleared'
              ? new DoyenError('storage-cleared', 'Site data was cleared.')
              : new DoyenError('higher-epoch', 'A newer leader has taken over.'),
          );
        },
        onBlocked: (isBlocked) => post({ type: isBlocked ? 'blocked' : 'unblocked' }),
      });
      const result = await this.#factory({ key, epoch, previous, signal, publish, fail });
      this.#methods = methodsOf(result, signal);
      post({ type: 'opened' });
    } catch (error) {
      post({ type: 'threw', error: pack(error) });
    }
  }

  #call({ id, method, input, call, scopeId }: CallMessage): void {
    const running: RunningCall = {
      id,
      operation: `${this.#name}.${method}()`,
      controller: new AbortController(),
    };
    const context = {
      ...call,
      signal: running.controller.signal,
      scope: scopeId ? this.#scope(scopeId) : undefined,
    };
    this.#calls.set(id, running);
    void this.#answer(id, running, async () => {
      const value = await findMethod(this.#methods, method, running.operation)(input, context);
      running.iterator = Object(value)[Symbol.asyncIterator]?.();
      // An abort that arrived while the method was running found no iterator to close.
      if (context.signal.aborted) await running.iterator?.return?.();
      if (!running.iterator) return { type: 'result', id, value };
      const isEventStream = 'isEventStream' in running.iterator;
      if (isEventStream) running.readAhead = new ReadAhead(running.iterator, running.operation);
      return { type: 'streaming', id, isEventStream };
    });
  }

  #next(id: number, callId: number): void {
    const running = this.#calls.get(callId);
    const iterator = running?.iterator;
    if (!running || !iterator) return post({ type: 'result', id, value: undefined });
    void this.#answer(id, running, async () => {
      if (running.readAhead) {
        const values = await running.readAhead.take();
        return values.length > 0
          ? { type: 'items', id, values }
          : { type: 'result', id, value: undefined };
      }
      const { done, value } = await iterator.next();
      return done ? { type: 'result', id, value: undefined } : { type: 'item', id, value };
    });
  }

  async #answer(id: number, running: RunningCall, run: () => Promise<ReplyMessage>): Promise<void> {
    // The timer fires once the method has returned to the event loop. The page then sends the next
    // call, which would otherwise wait for this one's I/O. A prompt reply ends the turn by itself.
    this.#turn = { id, timer: setTimeout(() => this.#acknowledge()) };
    try {
      const reply = await run();
      this.#postValue(reply, running.operation);
      if (reply.type === 'result') this.#calls.delete(running.id);
    } catch (error) {
      post({ type: 'error', id, error: toPostedError(error, running.operation) });
      if (running.iterator) this.#abort(running.id);
      this.#calls.delete(running.id);
    }
    if (this.#turn?.id === id) this.#endTurn();
  }

  #acknowledge(): void {
    if (!this.#turn) return;
    post({ type: 'pong', id: this.#turn.id });
    this.#endTurn();
  }

  #endTurn(): void {
    clearTimeout(this.#turn?.timer);
    this.#turn = undefined;
  }

  #abort(id: number): void {
    const running = this.#calls.get(id);
    this.#calls.delete(id);
    running?.controller.abort(new DoyenError('canceled', 'The caller stopped waiting.'));
    // Nobody is left to receive an error from the generator's cleanup.
    (async () => running?.iterator?.return?.())().catch(() => undefined);
  }

  #scope(id: string): CallScope {
    const known = this.#scopes.get(id);
    if (known) return known.scope;
    const controller = new AbortController();
    const scope = { id, signal: controller.signal };
    this.#scopes.set(id, { controller, scope });
    return scope;
  }

  #release(id: string): void {
    this.#scopes
      .get(id)
      ?.controller.abort(new DoyenError('scope-closed', 'The withLeader() scope has ended.'));
    this.#scopes.delete(id);
  }

  #postValue(message: WorkerMessage, operation: string): void {
    try {
      post(message);
    } catch (error) {
      // This fails too, with an error that names the offending property.
      if ('value' in message) cloneValue(message.value, operation, 'value');
      throw error;
    }
  }
}

function post(message: WorkerMessage): void {
  postMessage({ doyen: message } satisfies Envelope<WorkerMessage>);
}
