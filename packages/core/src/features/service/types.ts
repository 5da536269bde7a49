import type { Member } from '../../base/member.ts';
import type { Term } from '../../node/term.ts';

/**
 * A service's methods: a plain object or a class instance. Each method takes one input and a
 * {@link CallContext}. Getters and names that start with `_` cannot be called.
 */
export type Methods =
  // The first member only lets TypeScript infer the type of `call`.
  // biome-ignore lint/suspicious/noExplicitAny: `unknown` would break inputs that have a default value.
  { readonly [name: string]: (input: any, call: CallContext) => unknown } | object;

/**
 * Opens a service's resources on the leader and returns its methods. Release the resources when
 * `term.signal` aborts. In a planned handover, that happens after running calls have finished. A
 * factory without methods can return a function instead, which is called at that point.
 */
export type ServiceFactory<M extends Methods> = (term: Term) => M | Promise<M>;

/** Options for `service()`. */
export interface ServiceOptions<M extends Methods> {
  /**
   * Methods that are safe to run more than once. If the leader is lost during such a call, the next
   * leader runs it again with the same `call.id`. Other interrupted calls reject with
   * `interrupted`.
   */
  readonly idempotent?: readonly ((keyof M & string) | (Methods extends M ? string : never))[];
  /**
   * Closes the service on this node, so that its name can be defined again. The factory's
   * `term.signal` aborts, and calls through this handle reject with `service-closed`.
   */
  readonly signal?: AbortSignal;
  /**
   * How long the factory may take before it counts as failed, in milliseconds. After a timeout, it
   * gets twice as long. Raise it for a migration that can take longer than that, or it will never
   * finish.
   * @defaultValue 25000
   */
  readonly openTimeoutMs?: number;
}

/** The second argument that a method receives on the leader. */
export interface CallContext {
  /** Unique to this call and stable across retries. Use it as an idempotency key. */
  readonly id: string;
  /** The caller. */
  readonly from: Member;
  /** The epoch of the term in which the method runs. */
  readonly epoch: number;
  /**
   * Aborts when the caller stops waiting or reading, when it disappears, or when the service
   * closes.
   */
  readonly signal: AbortSignal;
  /** Set for calls that were made inside `withLeader()`. */
  readonly scope: CallScope | undefined;
}

/** Shared by all calls of one `withLeader()` callback. */
export interface CallScope {
  /** Unique within the cluster. */
  readonly id: string;
  /** Aborts when the callback ends, the caller leaves the roster, or the service closes. */
  readonly signal: AbortSignal;
}

/** The second argument that a caller may pass to a method. */
export interface CallOptions {
  /** Rejects the call with the signal's reason, and aborts `call.signal` on the leader. */
  readonly signal?: AbortSignal;
  /**
   * How long the call may take, in milliseconds. For a stream: how long it may take to start, and
   * to restart after each loss of the leader. A stream that is retried does not count the time in
   * which a leader is opening or reopening the service.
   * @defaultValue 30000
   */
  readonly timeoutMs?: number;
}

/** Options for a method that returns an async iterable. */
export interface StreamOptions<Input, Item> extends CallOptions {
  /**
   * Continues the stream after a change of leader, a reopening or an `overflow`: receives the last
   * item and returns the new input. If no item has arrived yet, the original input is used. The
   * method need not be listed in `idempotent`. If it throws, the stream ends with
   * `callback-failed`.
   */
  readonly resume?: (lastItem: Item) => Input;
  /**
   * For a stream without `resume`: called after it has started again from its original input, so it
   * may have missed items. The reader has had all earlier items by then, and none of the later
   * ones. The method need not be listed in `idempotent`. If it throws or rejects, the stream ends
   * with `callback-failed`.
   */
  readonly onRestart?: () => unknown;
}

/** A typed proxy that forwards calls to the leader. */
export type Service<M extends Methods> = {
  readonly [Name in keyof M as Exclude<Name, `_${string}`>]: M[Name] extends (
    ...args: infer Args
  ) => infer Result
    ? RemoteMethod<Args extends readonly [] ? undefined : Args[0], Awaited<Result>>
    : never;
};

type RemoteMethod<Input, Result> = [Result] extends [never]
  ? (...args: CallArgs<Input, CallOptions>) => Promise<never>
  : unknown extends Result
    ? (...args: CallArgs<Input, CallOptions>) => Promise<Result>
    : [Result] extends [AsyncIterable<infer Item>]
      ? (...args: CallArgs<Input, StreamOptions<Input, Item>>) => AsyncIterable<Item>
      : (...args: CallArgs<Input, CallOptions>) => Promise<Result>;

type CallArgs<Input, Options> = undefined extends Input
  ? [input?: Input, options?: Options]
  : [input: Input, options?: Options];
