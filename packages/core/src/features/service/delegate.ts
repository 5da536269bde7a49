// What it takes to run a service's methods somewhere else, such as in a worker. None of it touches
// a node, so a worker's bundle stays small.

import { DoyenError } from '../../base/error.ts';
import type { ReturnAddress } from './protocol/parcel.ts';
import type { Payload } from './protocol/payload.ts';
import { Payloads } from './protocol/payload.ts';
import { packError, unpackError } from './protocol/remote-error.ts';
import type { CallContext, Methods } from './types.ts';

export { Backlog, costOf, MAX_BACKLOG_BYTES } from './events/backlog.ts';
export { ITEM_OVERHEAD_BYTES, STREAM_WINDOW_BYTES } from './protocol/messages.ts';
export type { Parcel, ReturnAddress } from './protocol/parcel.ts';
export { type Payload, sizeOfPayload } from './protocol/payload.ts';

export type Method = (input: unknown, call: CallContext) => unknown;

export interface DelegatedCall {
  readonly method: string;
  readonly input: unknown;
  readonly context: CallContext;
  /** `undefined` if the caller cannot receive parcels. */
  readonly returnAddress: ReturnAddress | undefined;
}

/** A factory returns this in place of methods when they run elsewhere. */
export abstract class Delegate {
  /** Whether more results are likely to follow immediately, and should share a packet. */
  abstract readonly isMidBatch: boolean;
  /** Resolves to a {@link Packed} result, or to an async iterable of packed items. */
  abstract call(call: DelegatedCall): Promise<unknown>;
  /** Returns a promise while the next call has to wait. */
  abstract readiness(): Promise<void> | undefined;
  /** Whether a call was accepted but has certainly not started, and will not once it is aborted. */
  abstract isUnstarted(callId: string): boolean;
}

/** A value from a delegate, which is already a private copy or a ticket. */
export class Packed {
  readonly payload: Payload;

  constructor(payload: Payload) {
    this.payload = payload;
  }
}

/** A thrown value in a form that survives `postMessage()` with its class and fields. */
export type PostedError = Payload;

/** Never throws. */
export function toPostedError(error: unknown, operation: string): PostedError {
  return packError(CLONES, error, operation);
}

/** Never throws. */
export function fromPostedError(posted: PostedError, operation: string): unknown {
  return unpackError(CLONES, posted, operation);
}

/** @throws TypeError that names the part of `value` that cannot be cloned. */
export function cloneValue(value: unknown, operation: string, path: string): unknown {
  return CLONES.unpack(CLONES.pack(value, operation, path), operation, path);
}

/**
 * Interprets what a factory returned. A function is its cleanup, which runs when `signal` aborts. A
 * factory that only holds a resource need not return anything.
 */
export function methodsOf(result: unknown, signal: AbortSignal): Methods {
  if (typeof result !== 'function') return Object(result);
  cleanUpOnAbort(() => result(), signal);
  return {};
}

/** Runs `cleanUp` when `signal` aborts, or in a microtask if it already has. */
export function cleanUpOnAbort(cleanUp: () => unknown, signal: AbortSignal): void {
  const run = (): void => {
    cleanUp();
  };
  // In either case, an error of the cleanup is reported as uncaught, like that of any listener.
  if (signal.aborted) queueMicrotask(run);
  else signal.addEventListener('abort', run);
}

/** @throws DoyenError `not-found` */
export function findMethod(methods: Methods, name: string, operation: string): Method {
  const isHidden = name.startsWith('_') || name in Object.prototype;
  const method = isHidden ? undefined : readWithoutGetters(methods, name);
  if (typeof method === 'function') {
    return (input, call) => Reflect.apply(method, methods, [input, call]);
  }
  throw new DoyenError(
    'not-found',
    `${operation} is not a method of the leader's service. Check that the factory returns it, and that the leader runs the same version of the app. Getters and names that start with "_" cannot be called.`,
  );
}

function readWithoutGetters(methods: Methods, name: string): unknown {
  for (let object = methods; object; object = Object.getPrototypeOf(object)) {
    const descriptor = Object.getOwnPropertyDescriptor(object, name);
    if (descriptor) return descriptor.value;
  }
  // Only a Proxy can have a method without a descriptor.
  return Reflect.get(methods, name);
}

const CLONES = /* @__PURE__ */ new Payloads(undefined);
