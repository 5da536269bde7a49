import { DoyenError } from '../../../base/error.ts';
import type { CallContext, Methods } from '../types.ts';

export type Method = (input: unknown, call: CallContext) => unknown;

/** A factory returns this in place of methods when they run elsewhere, such as in a worker. */
export abstract class Delegate {
  abstract method(name: string): Method;
  /** Returns a promise while the next call has to wait. */
  abstract readiness(): Promise<void> | undefined;
}

/** The result of one successful run of a service's factory. */
export class Activation {
  readonly id: number;
  readonly epoch: number;
  readonly #methods: Methods;
  /** How many more quick runs each method needs before its replies are batched. */
  readonly #probation = new Map<string, number>();

  constructor(id: number, epoch: number, methods: Methods) {
    this.id = id;
    this.epoch = epoch;
    this.#methods = methods;
  }

  method(name: string, operation: string): Method {
    return this.#methods instanceof Delegate
      ? this.#methods.method(name)
      : findMethod(this.#methods, name, operation);
  }

  /** While this returns a promise, calls stay queued, so they can still move to another leader. */
  readiness(): Promise<void> | undefined {
    return this.#methods instanceof Delegate ? this.#methods.readiness() : undefined;
  }

  /** Whether a method has been so consistently quick that finished replies may wait for it. */
  isQuick(name: string): boolean {
    return this.#probation.get(name) === 0;
  }

  recordDuration(name: string, ms: number): void {
    const remaining = this.#probation.get(name) ?? QUICK_RUNS;
    // The slower a run, the longer the probation: a garbage collection is soon forgiven, a slow query is not.
    const penalty = ms > QUICK_MS ? Math.ceil(ms) + QUICK_RUNS : 0;
    this.#probation.set(name, Math.max(remaining - 1, penalty));
  }
}

/** @throws DoyenError `method-not-found` */
export function findMethod(methods: Methods, name: string, operation: string): Method {
  const isHidden = name.startsWith('_') || name in Object.prototype;
  const method = isHidden ? undefined : readWithoutGetters(methods, name);
  if (typeof method === 'function') {
    return (input, call) => Reflect.apply(method, methods, [input, call]);
  }
  throw new DoyenError(
    'method-not-found',
    `${operation} is not a method of the leader's service. Check that the factory returns it, and that the leader runs the same version of the app. Getters and names that start with "_" cannot be called.`,
  );
}

function readWithoutGetters(methods: Methods, name: string): unknown {
  for (let object = methods; object; object = Object.getPrototypeOf(object)) {
    const descriptor = Object.getOwnPropertyDescriptor(object, name);
    if (descriptor) return object === Function.prototype ? undefined : descriptor.value;
  }
  // Only a Proxy can have a method without a descriptor.
  return Reflect.get(methods, name);
}

const QUICK_MS = 5;
const QUICK_RUNS = 64;
