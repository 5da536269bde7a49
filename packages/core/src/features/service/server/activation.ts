import { Delegate, findMethod, type Method } from '../delegate.ts';
import type { Methods } from '../types.ts';

/** Methods that a service has in addition to its factory's, by name. A delegate brings its own. */
export type BuiltIns = ReadonlyMap<string, Method>;

/** The result of one successful run of a service's factory. */
export class Activation {
  readonly id: number;
  readonly epoch: number;
  /** Runs the methods, unless they run on this thread. */
  readonly delegate: Delegate | undefined;
  readonly #methods: Methods;
  readonly #builtIns: BuiltIns | undefined;
  /** How many more quick runs each method needs before its replies are batched. */
  readonly #probation = new Map<string, number>();

  constructor(id: number, epoch: number, methods: Methods, builtIns: BuiltIns | undefined) {
    this.id = id;
    this.epoch = epoch;
    this.#methods = methods;
    this.#builtIns = builtIns;
    this.delegate = methods instanceof Delegate ? methods : undefined;
  }

  method(name: string, operation: string): Method {
    return this.#builtIns?.get(name) ?? findMethod(this.#methods, name, operation);
  }

  isBuiltIn(name: string): boolean {
    return this.#builtIns?.has(name) ?? false;
  }

  /** Whether a method has been so consistently quick that finished replies may wait for it. */
  isQuick(name: string): boolean {
    // A delegate's methods cannot block this thread.
    return this.delegate !== undefined || this.#probation.get(name) === 0;
  }

  recordDuration(name: string, ms: number): void {
    const remaining = this.#probation.get(name) ?? QUICK_RUNS;
    // The slower a run, the longer the probation: a garbage collection is soon forgiven, a slow
    // query is not.
    const penalty = ms > QUICK_MS ? Math.ceil(ms) + QUICK_RUNS : 0;
    this.#probation.set(name, Math.max(remaining - 1, penalty));
  }
}

const QUICK_MS = 5;
const QUICK_RUNS = 64;
