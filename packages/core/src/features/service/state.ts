import { DoyenError } from '../../base/error.ts';
import { abortable } from '../../base/promise.ts';
import {
  checkOptions,
  checkValue,
  FUNCTION,
  formatValue,
  hasMethods,
  NAME,
  SIGNAL,
} from '../../base/validation.ts';
import { TypedEventTarget } from '../../node/event.ts';
import type { DoyenNode } from '../../node/node.ts';
import type { Term } from '../../node/term.ts';
import { cloneValue } from './delegate.ts';
import { type Endpoint, endpointOf } from './endpoint.ts';
import type { Entry } from './state/state-table.ts';

/**
 * Returns a value that the leader publishes to every member, including members that join later.
 *
 * Use it for values that the leader could recompute, such as a connection status or a query result.
 * It lives in memory, and `set()` does not wait for other members, so a crash or a network
 * partition can lose the latest values. When a partition heals, the winning side's value replaces
 * the other's.
 *
 * @param node - The node that `join()` resolved with.
 * @param name - Identifies the state within the cluster: 1 to 128 bytes of UTF-8.
 * @param initialValue - The local placeholder until a leader has set a value. It is cloned.
 * @returns The same object for the same node and name.
 * @throws TypeError or RangeError for an invalid argument; RangeError above 1,024 states.
 * @example
 * const status = state(node, 'status', 'connecting');
 * status.subscribe((value) => render(value));
 * void node.leadership.lead((term) => status.set(term, 'online'));
 */
export function state<T>(node: DoyenNode, name: string, initialValue: T): SharedState<T> {
  const endpoint = endpointOf(node, 'state()');
  checkValue('name', name, NAME, 'state()');
  const entry = endpoint.stateSync.table.entry(name);
  // Without a copy, a change to `value` would reach every state that has the same initial object.
  const handle =
    HANDLES.get(entry) ??
    new SharedState<unknown>(endpoint, entry, cloneValue(initialValue, 'state()', 'initialValue'));
  HANDLES.set(entry, handle);
  return handle as SharedState<T>;
}

/** A value that the leader publishes to every member. Fires `change` when a new value arrives. */
export class SharedState<T> extends TypedEventTarget<{ change: Event }> {
  readonly #endpoint: Endpoint;
  readonly #entry: Entry;
  readonly #initialValue: T;

  /** @internal Use `state()`. */
  constructor(endpoint: Endpoint, entry: Entry, initialValue: T) {
    super();
    this.#endpoint = endpoint;
    this.#entry = entry;
    this.#initialValue = initialValue;
    entry.onChange = () => this.dispatchEvent(new Event('change'));
  }

  /** The newest value that this node knows. Treat it as immutable. */
  get value(): T {
    const snapshot = this.#entry.held ?? this.#entry.published ?? this.#entry.abandoned;
    return snapshot ? (snapshot.value as T) : this.#initialValue;
  }

  /**
   * Resolves once `value` is the cluster's value rather than the local placeholder, or once it is
   * known that no leader has set one. Waits while the cluster has no leader.
   *
   * @throws The reason of `signal`; {@link DoyenError} `left` if the node leaves first.
   */
  async ready(options: { readonly signal?: AbortSignal } = {}): Promise<void> {
    checkOptions({ signal: SIGNAL }, options, 'state.ready()');
    await abortable(this.#endpoint.stateSync.ready, options.signal);
  }

  /**
   * Publishes a copy of the whole value. A slow member may skip intermediate values, but not the
   * last.
   *
   * After a pause, the value is held until the term is confirmed: `value` returns it on this node,
   * and subscribers are notified later. It is rolled back if the term ends instead.
   *
   * @param term - The term that was passed to a `lead()` callback or a service factory.
   * @param next - Any structured-cloneable value.
   * @throws {@link DoyenError} `leadership-lost` if the term has ended; TypeError if the value
   * cannot be sent; RangeError if it is too large. The state is unchanged in each case.
   */
  set(term: Term, next: T): void {
    const operation = `state(${formatValue(this.#entry.name)}).set()`;
    if (!hasMethods(term, 'isValid')) {
      throw new TypeError(
        `${operation}: the first argument must be the leader's term, got ${formatValue(term)}. Call set(term, value) from a lead() callback or a service.`,
      );
    }
    if (!this.#endpoint.canPublish(term)) {
      throw new DoyenError(
        'leadership-lost',
        `${operation}: term ${term.epoch} has ended on this node. Stop publishing when term.signal aborts.`,
        { cause: term.signal.reason },
      );
    }

    const { payloads, stateSync } = this.#endpoint;
    const payload = payloads.pack(next, operation, 'value');
    const value = payloads.unpack(payload, operation, 'value');
    stateSync.table.set(this.#entry, { value, payload });
  }

  /**
   * Calls `listener` with `value` now and after every change. Needs no `this`.
   *
   * @returns A function that unsubscribes.
   * @throws TypeError if `listener` is not a function.
   */
  readonly subscribe = (listener: (value: T) => void): (() => void) => {
    checkValue(
      'listener',
      listener,
      FUNCTION,
      `state(${formatValue(this.#entry.name)}).subscribe()`,
    );
    const onChange = (): void => listener(this.value);
    onChange();
    this.addEventListener('change', onChange);
    return () => this.removeEventListener('change', onChange);
  };
}

const HANDLES = new WeakMap<Entry, SharedState<unknown>>();
