import * as decoding from 'lib0/decoding';
import { createError } from '../../base/error-class.ts';
import { ARRAY, BYTES, MAX_SHORT_LENGTH, OBJECT, STRING, TYPE } from './value-format.ts';

/** @throws Error if the bytes are malformed. */
export function decodeValue(bytes: Uint8Array): unknown {
  const input = decoding.createDecoder(bytes);
  const value = read(input);
  if (decoding.hasContent(input)) throw new TypeError('Malformed value: trailing bytes.');
  return value;
}

function read(input: decoding.Decoder): unknown {
  switch (decoding.readUint8(input)) {
    case STRING:
      return readText(input);
    case ARRAY:
      return readArray(input);
    case OBJECT:
      return readObject(input);
    case BYTES:
      // Copy the view, or it would keep the whole message in memory.
      return decoding.readVarUint8Array(input).slice();
    default:
      input.pos -= 1;
      return decoding.readAny(input);
  }
}

function readArray(input: decoding.Decoder): unknown[] {
  const items: unknown[] = [];
  for (let left = decoding.readVarUint(input); left > 0; left -= 1) items.push(read(input));
  return items;
}

function readObject(input: decoding.Decoder): unknown {
  const fields: Record<string, unknown> = {};
  for (let left = decoding.readVarUint(input); left > 0; left -= 1) {
    const key = readText(input);
    if (key === '__proto__') throw new TypeError('Malformed value: unexpected prototype.');
    fields[key] = read(input);
  }
  if (!Object.hasOwn(fields, TYPE)) return fields;

  const { [TYPE]: type, content } = fields;
  const make = typeof type === 'string' && Object.hasOwn(MAKERS, type) && MAKERS[type];
  if (!make) throw new TypeError('Malformed value: unknown type tag.');
  return make(content as never);
}

function readText(input: decoding.Decoder): string {
  const { arr: bytes, pos: start } = input;
  const length = bytes[start] ?? Infinity;
  if (length > MAX_SHORT_LENGTH) return decoding.readVarString(input);

  const codes: number[] = new Array(length);
  for (let at = 0; at < length; at += 1) {
    const code = bytes[start + 1 + at] ?? Infinity;
    if (code >= 128) return decoding.readVarString(input);
    codes[at] = code;
  }
  input.pos += 1 + length;
  return String.fromCharCode(...codes);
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
