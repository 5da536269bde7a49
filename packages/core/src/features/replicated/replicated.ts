import { abortable, type Deferred, withResolvers } from '../../base/promise.ts';
import {
  checkOptions,
  checkRequired,
  checkValue,
  DURATION,
  FUNCTION,
  hasMethods,
  integer,
  NAME,
  OBJECT,
  type Rule,
  type Rules,
  SIGNAL,
} from '../../base/validation.ts';
import { ReportEvent, TypedEventTarget } from '../../node/event.ts';
import type { DoyenNode } from '../../node/node.ts';
import { createInvocation, type Definition, toStateValue } from './protocol/definition.ts';
import type { Rollback } from './protocol/environment.ts';
import type { ReplicaDriver } from './runtime/driver.ts';
import { openState } from './runtime/registry.ts';
import type {
  ActionOptions,
  Actions,
  BoundActions,
  Immutable,
  ReplicatedEventMap,
  ReplicatedOptions,
} from './types.ts';

/**
 * Opens a state that every member can read and change, and that survives the loss of its leader.
 *
 * Actions run one at a time on the leader. Each takes effect at most once, in its caller's order.
 * The other guarantees depend on the node:
 *
 * - Among **tabs**, actions are linearizable and stored in IndexedDB.
 * - Among **devices**, the state lives in the members' memory and survives as they leave one at a
 *   time. When a long partition heals, the losing side gets a `rollback` event.
 * - With **`quorum()`**, actions are linearizable and kept in the voters' stores.
 *
 * The protocol is Paxos on a single value (Lamport, "Paxos Made Simple", section 2), sent as deltas.
 *
 * @param node - The node that `join()` resolved with. The state stays open until it leaves.
 * @param name - Identifies the state within the cluster: 1 to 128 bytes of UTF-8.
 * @param initialValue - A JSON object or array, used if the state does not exist yet. A state can
 * grow to 4 MiB.
 * @param options - See {@link ReplicatedOptions}.
 * @returns The same object for the same node and name. The latest options apply, so hot reloading
 * works. If that raises `version`, the state is not ready until it has been migrated.
 * @throws TypeError or RangeError for an invalid argument.
 * @throws {@link DoyenError} `invalid-value` or `too-large` for the initial value, or `unsupported`
 * if a voter's store has no journal.
 * @example
 * const seats = replicated(node, 'seats', { sold: {} as Record<string, string> }, {
 *   actions: {
 *     buy(draft, seat: string, call) {
 *       if (draft.sold[seat]) throw new Error('Seat taken');
 *       draft.sold[seat] = call.from.id;
 *     },
 *   },
 * });
 * seats.subscribe((value) => render(value));
 * await seats.actions.buy('A1');
 */
export function replicated<State extends object, A extends Actions<State>>(
  node: DoyenNode,
  name: string,
  initialValue: State,
  options: ReplicatedOptions<State, A>,
): Replicated<State, A> {
  checkValue('node', node, NODE, 'replicated()');
  checkValue('name', name, NAME, 'replicated()');
  checkRequired(RULES, options, ['actions'], 'replicated()');
  const { version = 0, migrate } = options;
  const actions = { ...options.actions } as Actions<unknown>;
  for (const [key, action] of Object.entries(actions)) {
    checkValue('an action name', key, NAME, 'replicated()');
    checkValue(`actions.${key}`, action, FUNCTION, 'replicated()');
  }
  const value = toStateValue(initialValue, 'replicated()');
  const definition = { name, initialValue: value, actions, version, migrate };
  const driver = openState(node, definition);
  const handle = (HANDLES.get(driver) ?? new Replicated(driver)) as Replicated<State, A>;
  HANDLES.set(driver, handle);
  handle.define(definition);
  return handle;
}

/** This member's replica of a state, returned by {@link replicated}. */
export class Replicated<State, A = unknown> extends TypedEventTarget<ReplicatedEventMap<State, A>> {
  /**
   * Calls an action. The promise resolves once the action is committed and `value` includes it.
   * Calls wait for `ready()` and for failovers by themselves.
   *
   * Nothing has changed if a call rejects with the action's own error, or with a {@link DoyenError}
   * such as `invalid-value`, `too-large`, `async-action` or `busy`. After `timeout`, `leader-lost`,
   * `left` or an abort, the action takes effect once or never.
   */
  readonly actions = Object.create(null) as BoundActions<A>;
  readonly #driver: ReplicaDriver;
  /** The initial value and the version of the current code. */
  #initial: VersionedValue = NO_VALUE;
  #published: VersionedValue = NO_VALUE;
  #readiness: Deferred<void> | null = null;

  /** @internal Use `replicated()`. */
  constructor(driver: ReplicaDriver) {
    super();
    this.#driver = driver;
    driver.listener = {
      onPublish: (value, rollback) => this.#onPublish(value, rollback),
      onFailure: (error) => {
        this.#readiness?.reject(error);
        this.#readiness = null;
      },
    };
  }

  /**
   * The latest committed value known here, or the initial value until the state is ready. It is
   * deeply frozen, and may lag behind other members' actions. For a fresh read, call an action that
   * changes nothing.
   */
  get value(): Immutable<State> {
    return (this.isReady ? this.#published : this.#initial).value as Immutable<State>;
  }

  /** Whether `value` is the cluster's value rather than the local placeholder. */
  get isReady(): boolean {
    return this.#published.version >= this.#initial.version;
  }

  /** Whether a newer `version` has migrated the state, so `value` may not match this code's types. */
  get isOutdated(): boolean {
    return this.#published.version > this.#initial.version;
  }

  /** An estimate of the clock that actions see as `call.now`, in milliseconds. Use it for countdowns. */
  get now(): number {
    return this.#driver.replica.time;
  }

  /**
   * Waits until `value` is the cluster's value. There is no timeout: it waits for as long as the
   * cluster lacks a leader, a quorum or working storage.
   *
   * @param options - `signal` cancels the wait.
   * @throws The reason of `signal`, or {@link DoyenError} `left`, `migration-failed`,
   * `outdated-version` or `storage-corrupt`.
   */
  async ready(options: { readonly signal?: AbortSignal } = {}): Promise<void> {
    checkOptions({ signal: SIGNAL }, options, `${this.#driver.name}.ready()`);
    options.signal?.throwIfAborted();
    if (this.isReady) return;
    if (this.#driver.closed) throw this.#driver.closed;
    this.#readiness ??= withResolvers();
    this.#driver.loop.schedule();
    await abortable(this.#readiness.promise, options.signal);
  }

  /**
   * Calls `listener` with `value` when the state becomes ready and after every change, but not
   * immediately. Several actions can arrive as one change. Needs no `this`.
   *
   * @returns A function that unsubscribes.
   * @throws TypeError if `listener` is not a function.
   */
  readonly subscribe = (listener: (value: Immutable<State>) => void): (() => void) => {
    checkValue('listener', listener, FUNCTION, `${this.#driver.name}.subscribe()`);
    const onChange = (): void => listener(this.value);
    this.addEventListener('change', onChange);
    return () => this.removeEventListener('change', onChange);
  };

  /** @internal Applies the latest code. Existing functions in `actions` keep their identity. */
  define(definition: Definition): void {
    const { initialValue: value, version } = definition;
    if (version !== this.#initial.version) {
      this.#initial = { value, version };
      this.#driver.loop.schedule();
    }
    this.#resolveIfReady();
    const actions = this.actions as Record<string, unknown>;
    for (const name of Object.keys(definition.actions))
      actions[name] ??= (input: unknown, options?: ActionOptions) =>
        this.#call(name, input, options);
  }

  #call(name: string, input: unknown, options: ActionOptions = {}): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const driver = this.#driver;
      checkOptions(ACTION_RULES, options, `${driver.name}.${name}(input, options)`);
      const { signal, timeoutMs = DEFAULT_TIMEOUT_MS } = options;
      signal?.throwIfAborted();
      if (driver.closed) throw driver.closed;
      const onAbort = (): void => abandon(signal?.reason);
      const cleanUpAnd = (settle: (outcome: unknown) => void) => (outcome: unknown) => {
        signal?.removeEventListener('abort', onAbort);
        settle(outcome);
      };
      const abandon = driver.replica.client.submit(createInvocation(driver.name, name, input), {
        timeoutMs,
        resolve: cleanUpAnd(resolve),
        reject: cleanUpAnd(reject),
      });
      signal?.addEventListener('abort', onAbort);
      driver.loop.schedule();
    });
  }

  #onPublish(value: unknown, rollback: Rollback | null): void {
    const version = this.#driver.replica.client.published?.version ?? 0;
    const hasChanged = value !== this.#published.value || version !== this.#published.version;
    this.#published = { value, version };
    this.#resolveIfReady();
    if (rollback) this.dispatchEvent(new ReportEvent({ type: 'rollback', ...rollback }));
    if (hasChanged && this.isReady) this.dispatchEvent(new Event('change'));
  }

  #resolveIfReady(): void {
    if (!this.isReady) return;
    this.#readiness?.resolve();
    this.#readiness = null;
  }
}

type VersionedValue = { readonly value: unknown; readonly version: number };

const NO_VALUE: VersionedValue = { value: null, version: -1 };
const HANDLES = new WeakMap<ReplicaDriver, object>();
const DEFAULT_TIMEOUT_MS = 30_000;
const NODE: Rule = {
  expected: 'the result of await join()',
  isMet: (value) => hasMethods(value, 'channel', 'inspect'),
};
const RULES: Rules<ReplicatedOptions<object, Actions<object>>> = {
  actions: OBJECT,
  version: integer(0),
  migrate: FUNCTION,
};
const ACTION_RULES: Rules<ActionOptions> = { signal: SIGNAL, timeoutMs: DURATION };
