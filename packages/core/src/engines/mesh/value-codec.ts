import * as decoding from 'lib0/decoding';
import * as encoding from 'lib0/encoding';
import { createError } from '../../base/error-class.ts';
import type { ValueCodec } from '../../node/engine.ts';

/**
 * Encodes values as closely to a structured clone as bytes allow: Date, Map, Set, BigInt, RegExp,
 * errors, buffers and typed arrays survive. Cyclic values and platform objects are rejected.
 */
export const valueCodec: ValueCodec = { encode, decode };

function encode(value: unknown, path: string): Uint8Array {
  const out = encoding.createEncoder();
  encoding.writeAny(out, flatten(value, path, []) as never);
  return encoding.toUint8Array(out);
}

function decode(bytes: Uint8Array): unknown {
  const input = decoding.createDecoder(bytes);
  const value = revive(decoding.readAny(input));
  if (decoding.hasContent(input)) throw new TypeError('Malformed value: trailing bytes.');
  return value;
}

/** The key that tags types which lib0 cannot encode natively. */
const TYPE = '$';

function flatten(value: unknown, path: string, ancestors: unknown[]): unknown {
  if (ancestors.includes(value)) {
    throw unsupported(path, 'it is a circular reference. Replace it with an id');
  }
  if (ancestors.length > MAX_DEPTH) {
    throw unsupported(`${path.slice(0, 64)}…`, 'it is nested too deeply. Flatten the value');
  }

  const inner = (part: unknown, key: unknown) => {
    ancestors.push(value);
    const flat = flatten(part, `${path}.${String(key)}`, ancestors);
    ancestors.pop();
    return flat;
  };
  const tagged = (type: string, content: unknown) => ({ [TYPE]: type, content });

  if (typeof value === 'bigint') {
    const isNegative = value < 0n;
    return tagged('BigInt', [isNegative, (isNegative ? -value : value).toString(16)]);
  }
  if (value instanceof Uint8Array || Object(value) !== value) {
    if (typeof value !== 'symbol') return value;
  }

  if (Array.isArray(value)) return value.map(inner);
  if (value instanceof Date) return tagged('Date', value.getTime());
  if (value instanceof Map) return tagged('Map', [...value].map(inner));
  if (value instanceof Set) return tagged('Set', [...value].map(inner));
  if (value instanceof RegExp) return tagged('RegExp', [value.source, value.flags]);
  if (value instanceof ArrayBuffer) return tagged('ArrayBuffer', new Uint8Array(value));
  if (ArrayBuffer.isView(value)) {
    const { buffer, byteOffset, byteLength } = value;
    // Use the built-in type's name, because the receiver would not know a subclass.
    const type = Object.prototype.toString.call(value).slice('[object '.length, -1);
    return tagged(type, new Uint8Array(buffer, byteOffset, byteLength));
  }

  if (value instanceof Error) {
    const { name, message, stack, cause } = value;
    return tagged('Error', [name, message, stack, inner(cause, 'cause')]);
  }

  // Promises, files and the like, which would arrive as empty objects.
  if (Object.prototype.toString.call(value) !== '[object Object]') {
    throw unsupported(path, 'its type is not supported. Convert it to plain data or a Uint8Array');
  }

  const entries = Object.entries(value as object).map(([key, part]) => [key, inner(part, key)]);
  const isPlain = entries.every(([key]) => key !== TYPE && key !== '__proto__');
  return isPlain ? Object.fromEntries(entries) : tagged('Object', entries);
}

function unsupported(path: string, problem: string): TypeError {
  return new TypeError(`${path} cannot be sent between devices: ${problem}.`);
}

function revive(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  // Copy the view, or it would keep the whole message in memory.
  if (value instanceof Uint8Array) return value.slice();
  if (Array.isArray(value)) return value.map(revive);

  if (Object.getPrototypeOf(value) !== Object.prototype) {
    throw new TypeError('Malformed value: unexpected prototype.');
  }
  if (!Object.hasOwn(value, TYPE)) {
    return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, revive(part)]));
  }

  const { [TYPE]: type, content } = value as Record<string, unknown>;
  const make = typeof type === 'string' && Object.hasOwn(MAKERS, type) && MAKERS[type];
  if (!make) throw new TypeError('Malformed value: unknown type tag.');
  return make(revive(content) as never);
}

const VIEWS = [
  Int8Array,
  Uint8ClampedArray,
  Int16Array,
  Uint16Array,
  Int32Array,
  Uint32Array,
  Float32Array,
  Float64Array,
  BigInt64Array,
  BigUint64Array,
  DataView,
];

const MAKERS: Readonly<Record<string, (content: never) => unknown>> = {
  // Hexadecimal, because parsing a long decimal string is slow.
  BigInt: ([isNegative, hex]: [boolean, string]) => BigInt(`0x${hex}`) * (isNegative ? -1n : 1n),
  Date: (ms: number) => new Date(ms),
  Map: (entries: [unknown, unknown][]) => new Map(entries),
  Set: (items: unknown[]) => new Set(items),
  RegExp: ([source, flags]: [string, string]) => new RegExp(source, flags),
  Object: (entries: [string, unknown][]) => Object.fromEntries(entries),
  Error: ([name, message, stack, cause]: [string, string, string, unknown]) =>
    Object.assign(createError(name, message), { name, stack }, cause !== undefined && { cause }),
  ArrayBuffer: (bytes: Uint8Array) => bytes.slice().buffer,
  ...Object.fromEntries(VIEWS.map((View) => [View.name, viewOf(View)])),
};

function viewOf(View: new (buffer: ArrayBuffer) => ArrayBufferView) {
  return (bytes: Uint8Array) => new View(bytes.slice().buffer as ArrayBuffer);
}

/** Deeper than any realistic value, but well short of a stack overflow. */
const MAX_DEPTH = 500;
