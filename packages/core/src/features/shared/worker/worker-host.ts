import { DoyenError, type DoyenErrorCode } from '../../../base/error.ts';
import { abortable, type Deferred, withResolvers } from '../../../base/promise.ts';
import { formatDuration, formatValue } from '../../../base/validation.ts';
import { Alarm } from '../../../platform/worker-timer.ts';
import { Delegate, fromPostedError, type Method } from '../../service/delegate.ts';
import type { CallContext, CallScope } from '../../service/index.ts';
import type { HostContext } from '../definition.ts';
import { reportSiteDataCleared } from '../site-data.ts';
import type { Envelope, PageMessage, ReplyMessage, WorkerMessage } from './messages.ts';

/** A message that the worker's event loop has yet to get past. */
interface Turn {
  readonly type: 'call' | 'next' | 'ping';
  readonly sentAt: number;
  isOverdue: boolean;
}

type TurnMessage = PageMessage & { type: Turn['type']; id: number };

interface Request {
  readonly operation: string;
  readonly isCall: boolean;
  readonly reply: Deferred<ReplyMessage>;
}

/**
 * The page's side of a worker. It forwards one call per turn of the worker's event loop, so it always
 * knows which call is blocking, and the calls behind that one can still move to another worker.
 */
export class WorkerHost extends Delegate {
  readonly #worker: Worker;
  readonly #context: HostContext;
  readonly #loaded = withResolvers<void>();
  readonly #opened = withResolvers<void>();
  readonly #requests = new Map<number, Request>();
  readonly #scopes = new WeakSet<CallScope>();
  /** By id, in the order sent. Only the first can be blocking. */
  readonly #turns = new Map<number, Turn>();
  /** The turn that the next call waits for. Until it ends, calls stay in the dispatcher's queue. */
  #gate: { id: number; passed: Deferred<void> } | null = null;
  #unblocked: Deferred<void> | undefined;
  #lastId = 0;
  /** When the worker last finished a turn, or opened. 0 until it has opened. */
  #heardAt = 0;
  #timer: Alarm | undefined;

  constructor(worker: Worker, context: HostContext) {
    super();
    this.#worker = worker;
    this.#context = context;
    worker.addEventListener('message', ({ data }: MessageEvent<Envelope<WorkerMessage> | null>) => {
      if (data?.doyen && !context.signal.aborted) this.#onMessage(data.doyen);
    });
    // This must be synchronous, because no later task runs once the page is frozen.
    context.signal.addEventListener('abort', () => {
      worker.terminate();
      this.#timer?.cancel();
      // The dispatcher may be waiting at the gate, and would never start another call.
      this.#gate?.passed.resolve();
    });
  }

  /** Resolves when the worker's factory has. */
  async open(exposeTimeoutMs: number): Promise<void> {
    const { waitFor, openTimeoutMs, signal } = this.#context;
    const describe = (ms: number): string =>
      `did not call expose() within ${formatDuration(ms)}. Unless its script is still downloading, call expose() at the top level, and move slow setup into its factory.`;
    this.#timer = new Alarm(() => this.#failToOpen(describe(exposeTimeoutMs)), exposeTimeoutMs);
    // Once the worker is open, an uncaught error is only logged, as it would be in a page.
    this.#worker.addEventListener('error', ({ message }) => {
      this.#failToOpen(
        message
          ? `threw while starting (${message}). Fix the script, and check that { type: 'module' } matches it.`
          : "script did not load. Check its URL and the Content Security Policy's worker-src. After a deploy, reload the page.",
      );
    });
    await waitFor(Promise.race([this.#loaded.promise, this.#opened.promise]), {
      reason: this.#error('worker-failed', describe(openTimeoutMs)),
      afterMs: openTimeoutMs,
    });
    await abortable(this.#opened.promise, signal);
    this.#watch();
  }

  method(name: string): Method {
    return (input, call) => this.#call(name, input, call);
  }

  readiness(): Promise<void> | undefined {
    // An idle worker may be stuck in a timer or an event handler. A call that was posted to it
    // would count as started and be lost with it, so the worker has to answer a ping first.
    if (!this.#gate && this.#isQuiet) this.#gate = { id: this.#ping(), passed: withResolvers() };
    return this.#gate?.passed.promise;
  }

  get #isQuiet(): boolean {
    return performance.now() - this.#heardAt > QUIET_MS;
  }

  async #call(
    method: string,
    input: unknown,
    { signal, scope, ...call }: CallContext,
  ): Promise<unknown> {
    const id = ++this.#lastId;
    const operation = `${this.#context.name}.${method}()`;
    if (scope && !this.#scopes.has(scope)) {
      this.#scopes.add(scope);
      scope.signal.addEventListener('abort', () =>
        this.#post({ type: 'release', scopeId: scope.id }),
      );
    }
    let requestId = id;
    signal.addEventListener('abort', () => {
      this.#requests.delete(requestId);
      this.#post({ type: 'abort', id });
    });
    const answer = this.#request(
      { type: 'call', id, method, input, call, scopeId: scope?.id },
      operation,
    );
    this.#gate = { id, passed: withResolvers() };
    const reply = await answer;
    if (reply.type === 'result') return reply.value;
    let batch: Iterator<unknown> = [].values();
    const next = async (): Promise<IteratorResult<unknown>> => {
      const buffered = batch.next();
      if (!buffered.done) return buffered;
      requestId = ++this.#lastId;
      const more = await this.#request({ type: 'next', id: requestId, callId: id }, operation);
      if (more.type === 'item') return { done: false, value: more.value };
      if (more.type === 'items') batch = more.values.values();
      return batch.next();
    };
    const isEventStream = reply.type === 'streaming' && reply.isEventStream;
    return {
      [Symbol.asyncIterator]: () => (isEventStream ? { next, isEventStream } : { next }),
    };
  }

  #request(message: TurnMessage, operation: string): Promise<ReplyMessage> {
    const reply = withResolvers<ReplyMessage>();
    // The oldest unanswered turn gets the blame for a hang. Suppose that an earlier call has passed
    // its turn and then loops after an `await`: this request would be rejected as `hung` without
    // having run. With a ping ahead of it, `#onHung()` blames the running calls instead (H7).
    if (this.#requests.size > 0 || this.#isQuiet) this.#ping();
    this.#startTurn(message);
    this.#requests.set(message.id, { operation, reply, isCall: message.type === 'call' });
    return reply.promise;
  }

  #onMessage(message: WorkerMessage): void {
    const { name, cluster, key, epoch, previous, publish, fail } = this.#context;
    switch (message.type) {
      case 'hello':
        this.#timer?.cancel();
        this.#loaded.resolve();
        return this.#post({ type: 'open', name, cluster, key, epoch, previous });
      case 'opened':
        this.#heardAt = performance.now();
        return this.#opened.resolve();
      case 'publish':
        return publish(message.value);
      case 'fail':
        return fail(fromPostedError(message.error, name), { retry: message.retry });
      case 'threw':
        return this.#opened.reject(fromPostedError(message.error, name));
      case 'blocked':
        return this.#onBlocked();
      case 'unblocked':
        this.#unblocked?.resolve();
        this.#unblocked = undefined;
        return;
      case 'superseded':
        return this.#onSuperseded();
      case 'cleared':
        return reportSiteDataCleared();
      case 'pong':
        return this.#endTurn(message.id);
      default:
        this.#onReply(message);
    }
  }

  #onReply(message: ReplyMessage): void {
    const request = this.#requests.get(message.id);
    this.#requests.delete(message.id);
    if (message.type !== 'error') request?.reply.resolve(message);
    else request?.reply.reject(fromPostedError(message.error, request.operation));
    this.#endTurn(message.id);
  }

  #onBlocked(): void {
    if (this.#unblocked) return;
    this.#unblocked = withResolvers();
    const reason = this.#error(
      'storage-locked',
      "is waiting for the previous leader's worker, which is blocked and could still write to storage. Close that tab if it does not recover.",
    );
    // The wait rejects only when the resource closes, which `open()` reports.
    this.#context
      .waitFor(this.#unblocked.promise, { reason, afterMs: BLOCKED_MS })
      .catch(() => undefined);
  }

  /** Usually this page was blocked, and is about to learn that its term has ended. */
  #onSuperseded(): void {
    const hasOpened = this.#heardAt > 0;
    if (hasOpened)
      this.#context.restart(new DoyenError('higher-epoch', 'A newer leader has taken over.'));
    else
      this.#failToOpen(
        "was replaced by a newer leader's worker. If this persists, reload all tabs.",
      );
  }

  #ping(): number {
    const id = ++this.#lastId;
    this.#startTurn({ type: 'ping', id });
    return id;
  }

  #startTurn(message: TurnMessage): void {
    this.#post(message);
    this.#turns.set(message.id, {
      type: message.type,
      sentAt: performance.now(),
      isOverdue: false,
    });
  }

  #endTurn(id: number): void {
    if (!this.#turns.delete(id)) return;
    this.#heardAt = performance.now();
    if (this.#gate?.id !== id) return;
    this.#gate.passed.resolve();
    this.#gate = null;
  }

  /**
   * Looks for a hang. A turn must be overdue on two checks in a row: if this page was the one that
   * paused, the worker's answer is queued behind the first, and a healthy worker would be replaced.
   * A turn's time counts from the end of the previous one, so it is not charged for waiting in
   * line.
   */
  #watch(): void {
    const { workerHangTimeoutMs } = this.#context;
    const [turn] = this.#turns.values();
    if (turn?.isOverdue) return this.#onHung(turn);
    if (turn)
      turn.isOverdue =
        performance.now() - Math.max(turn.sentAt, this.#heardAt) >= workerHangTimeoutMs;
    else this.#ping();
    const delayMs = turn?.isOverdue ? QUIET_MS : Math.min(WATCH_MS, workerHangTimeoutMs / 4);
    this.#timer = new Alarm(() => this.#watch(), delayMs);
  }

  /** The culprit gets an error as its answer, so `retry` does not pass it on to the next worker. */
  #onHung(turn: Turn): void {
    const { workerHangTimeoutMs, restart, name } = this.#context;
    const problem = `the worker blocked for ${formatDuration(workerHangTimeoutMs)} and was replaced. Look for an endless loop, or raise workerHangTimeoutMs.`;
    for (const [id, { operation, isCall, reply }] of this.#requests) {
      // If the worker blocked after an `await`, any running call may be the cause.
      if (turn.type === 'ping' ? isCall && !this.#turns.has(id) : this.#turns.get(id) === turn)
        reply.reject(new DoyenError('hung', `${operation}: ${problem}`));
    }
    this.#worker.terminate();
    const error = new DoyenError('hung', `shared(${formatValue(name)}): ${problem}`);
    console.warn(`[doyen] ${error.message}`);
    // The rejections above need a few microtasks to become replies. Restarting now would report the
    // culprit as merely interrupted, and it could be retried.
    this.#timer = new Alarm(() => restart(error), 0);
  }

  #failToOpen(problem: string): void {
    this.#opened.reject(this.#error('worker-failed', problem));
  }

  #error(code: DoyenErrorCode, problem: string): DoyenError {
    return new DoyenError(
      code,
      `shared(${formatValue(this.#context.name)}): the worker ${problem}`,
    );
  }

  #post(message: PageMessage): void {
    this.#worker.postMessage({ doyen: message } satisfies Envelope<PageMessage>);
  }
}

const QUIET_MS = 50;
const WATCH_MS = 1000;
/** Even a lock that is free takes a moment to acquire. */
const BLOCKED_MS = 500;
