import { DoyenError, type DoyenErrorCode } from './error.ts';
import { createError, errorClassOf } from './error-class.ts';
import { formatValue } from './validation.ts';

/**
 * A thrown value in transit. Errors are taken apart because a structured clone drops their own
 * fields.
 */
export type Thrown =
  | { kind: 'value'; value: unknown }
  | { kind: 'list'; items: Thrown[] }
  | { kind: 'error'; className: string; name: string; message: string; fields: Field[] };

type Field = [key: string, value: Thrown, isEnumerable: boolean];

type Validate = (value: unknown) => unknown;

/**
 * Converts a thrown value to plain data, leaving out the error fields for which `validate` throws.
 */
export function serializeThrown(value: unknown, validate: Validate): Thrown {
  return serialize(value, validate, new Set());
}

function serialize(value: unknown, validate: Validate, seen: Set<Error>): Thrown {
  if (Array.isArray(value) && value.some(isError)) {
    return { kind: 'list', items: value.map((item) => serialize(item, validate, seen)) };
  }
  if (isEvent(value)) return serialize(toError(value), validate, seen);
  if (!isError(value)) {
    validate(value);
    return { kind: 'value', value };
  }

  const isNew = !seen.has(value);
  seen.add(value);
  const isExpanded = isNew && seen.size <= MAX_NESTED_ERRORS;
  // `stack` and `code` are inherited accessors on some platforms and classes.
  const keys = isExpanded ? new Set(['stack', 'code', ...Object.getOwnPropertyNames(value)]) : [];
  return {
    kind: 'error',
    className: value instanceof DoyenError ? 'DoyenError' : errorClassOf(value),
    name: truncate(value.name),
    message: truncate(value.message),
    fields: [...keys].flatMap((key) => serializeField(value, key, validate, seen)),
  };
}

function serializeField(error: Error, key: string, validate: Validate, seen: Set<Error>): Field[] {
  if (key === 'message' || !(key in error)) return [];

  try {
    const value = key === 'stack' ? truncate(error.stack) : Reflect.get(error, key);
    const isEnumerable = Object.prototype.propertyIsEnumerable.call(error, key);
    try {
      return [[key, serialize(value, validate, seen), isEnumerable]];
    } catch (problem) {
      if (key !== 'cause') throw problem;
      // The cause is often all that a reader has to go on, so send as much of it as possible.
      return [[key, serialize(toError(value), validate, seen), isEnumerable]];
    }
  } catch {
    // A field such as `response` or `socket` must not cost the caller the whole error.
    return [];
  }
}

/** @throws if `thrown` is malformed. */
export function deserializeThrown(thrown: Thrown): unknown {
  if (thrown.kind === 'value') return thrown.value;
  if (thrown.kind === 'list') return thrown.items.map(deserializeThrown);
  const error = instantiate(thrown);
  const define = (key: string, value: unknown, enumerable: boolean) =>
    Object.defineProperty(error, key, { value, enumerable, writable: true, configurable: true });
  if (error.name !== thrown.name) define('name', String(thrown.name), false);
  for (const [key, value, isEnumerable] of thrown.fields) {
    define(key, deserializeThrown(value), isEnumerable);
  }
  return error;
}

function instantiate({ className, name, message }: Thrown & { kind: 'error' }): Error {
  // The code is restored with the other fields.
  if (className === 'DoyenError') return new DoyenError('' as DoyenErrorCode, message);
  if (className === 'DOMException') return new DOMException(message, name);
  return createError(className, message);
}

/** A short description of any thrown value, for use in another error's message. */
export function describeThrown(value: unknown): string {
  if (isError(value)) return value.message;
  const { message, type, code, reason } = Object(value);
  if (typeof message === 'string' && message) return message;
  if (!isEvent(value)) return formatValue(value);
  return `${type} event${code ? ` with code ${code}` : ''}${reason ? ` (${reason})` : ''}`;
}

/** WebSocket clients throw their `CloseEvent`. Those for Node have event classes of their own. */
function isEvent(value: unknown): boolean {
  const object = Object(value);
  const isNamedEvent = String(object.constructor?.name).endsWith('Event');
  return isNamedEvent && typeof object.type === 'string' && 'target' in object;
}

/** Stands in for a value that cannot be cloned. Its fields are then sent one by one. */
function toError(value: unknown): Error {
  const source = Object(value);
  const error = new Error(describeThrown(value));
  // The place of this conversion would only mislead.
  error.stack = error.message;
  const keys = isEvent(value) ? ['type', 'code', 'reason', 'wasClean'] : Object.keys(source);
  for (const key of keys) if (source[key] !== undefined) Reflect.set(error, key, source[key]);
  return error;
}

/** Also recognizes errors from other realms, such as frames. */
function isError(value: unknown): value is Error {
  return value instanceof Error || Object.prototype.toString.call(value) === '[object Error]';
}

function truncate(text: unknown): string {
  return String(text).slice(0, MAX_ERROR_TEXT_LENGTH);
}

/** Some messages quote their whole input. */
const MAX_ERROR_TEXT_LENGTH = 10_000;
/** Further errors in `cause` chains and `errors` lists keep only their class, name and message. */
const MAX_NESTED_ERRORS = 32;
