import * as encoding from 'lib0/encoding';
import { ARRAY, MAX_SHORT_LENGTH, OBJECT, STRING, TYPE } from './value-format.ts';

export function encodeValue(value: unknown, path: string): Uint8Array;
export function encodeValue(value: unknown, path: string, maxBytes: number): Uint8Array | undefined;
export function encodeValue(
  value: unknown,
  path: string,
  maxBytes = Infinity,
): Uint8Array | undefined {
  const out = encoding.createEncoder();
  try {
    write({ out, maxBytes, uncheckedBytes: 0, ancestors: [], keys: [path] }, value);
  } catch (error) {
    if (error === TOO_LARGE) return undefined;
    throw error;
  }
  return encoding.length(out) > maxBytes ? undefined : encoding.toUint8Array(out);
}

/** One pass over a value, which stops soon after the output has outgrown its limit. */
interface Walk {
  readonly out: encoding.Encoder;
  readonly maxBytes: number;
  /** The least that has been written since the output was last measured. */
  uncheckedBytes: number;
  /** The objects that enclose the part that is being written, and the keys that lead to it. */
  readonly ancestors: unknown[];
  readonly keys: unknown[];
}

function write(walk: Walk, value: unknown): void {
  if (typeof value === 'string') {
    encoding.write(walk.out, STRING);
    writeText(walk, value);
  } else if (typeof value === 'bigint') {
    const isNegative = value < 0n;
    writeTagged(walk, 'BigInt', [isNegative, (isNegative ? -value : value).toString(16)]);
  } else if (hasIdentity(value)) {
    writeObject(walk, value);
  } else {
    writeLeaf(walk, value, 1);
  }
}

function writeObject(walk: Walk, value: object): void {
  if (walk.ancestors.includes(value)) {
    throw unsupported(walk, 'it is a circular reference. Replace it with an id');
  }

  if (Array.isArray(value)) {
    writeHeader(walk, ARRAY, value.length);
    for (let index = 0; index < value.length; index += 1)
      writePart(walk, value, index, value[index]);
  } else if (value instanceof Uint8Array) {
    writeLeaf(walk, value, value.length);
  } else if (value instanceof Date) {
    writeTagged(walk, 'Date', value.getTime());
  } else if (value instanceof Map || value instanceof Set) {
    writeTag(walk, value instanceof Map ? 'Map' : 'Set');
    writeHeader(walk, ARRAY, value.size);
    let index = 0;
    for (const item of value) writePart(walk, value, index++, item);
  } else if (value instanceof RegExp) {
    writeTagged(walk, 'RegExp', [value.source, value.flags]);
  } else if (value instanceof ArrayBuffer) {
    writeTagged(walk, 'ArrayBuffer', new Uint8Array(value));
  } else if (ArrayBuffer.isView(value)) {
    const { buffer, byteOffset, byteLength } = value;
    // Use the built-in type's name, because the receiver would not know a subclass.
    const type = Object.prototype.toString.call(value).slice('[object '.length, -1);
    writeTagged(walk, type, new Uint8Array(buffer, byteOffset, byteLength));
  } else if (value instanceof Error) {
    writeTag(walk, 'Error');
    writeHeader(walk, ARRAY, ERROR_FIELDS.length);
    for (const key of ERROR_FIELDS) writePart(walk, value, key, value[key]);
  } else {
    writeFields(walk, value as Record<string, unknown>);
  }
}

function writeFields(walk: Walk, value: Record<string, unknown>): void {
  // Functions, symbols, promises, files and the like, which would arrive as empty objects.
  if (Object.prototype.toString.call(value) !== '[object Object]') {
    throw unsupported(walk, 'its type is not supported. Convert it to plain data or a Uint8Array');
  }

  // Either key would mean something else to the receiver, so such an object is sent as entries.
  const keys = Object.keys(value);
  const isPlain = !keys.includes(TYPE) && !keys.includes('__proto__');
  if (!isPlain) writeTag(walk, 'Object');
  writeHeader(walk, isPlain ? OBJECT : ARRAY, keys.length);

  for (const key of keys) {
    if (isPlain) {
      writeText(walk, key);
    } else {
      writeHeader(walk, ARRAY, 2);
      write(walk, key);
    }
    writePart(walk, value, key, value[key]);
  }
}

function writePart(walk: Walk, parent: object, key: unknown, part: unknown): void {
  if (walk.ancestors.length === MAX_DEPTH) {
    throw unsupported(walk, 'it is nested too deeply. Flatten the value', 64);
  }

  // Most parts can neither fail nor have parts, and tracking them would double their cost.
  if (!hasIdentity(part)) {
    write(walk, part);
    return;
  }

  walk.ancestors.push(parent);
  walk.keys.push(key);
  write(walk, part);
  walk.ancestors.pop();
  walk.keys.pop();
}

function hasIdentity(value: unknown): value is object {
  return typeof value === 'object'
    ? value !== null
    : typeof value === 'function' || typeof value === 'symbol';
}

/** @param content - Has no parts that need converting. */
function writeTagged(walk: Walk, type: string, content: unknown): void {
  writeTag(walk, type);
  writeLeaf(walk, content, content instanceof Uint8Array ? content.length : 1);
}

/** The content follows. */
function writeTag(walk: Walk, type: string): void {
  writeHeader(walk, OBJECT, 2);
  writeText(walk, TYPE);
  write(walk, type);
  writeText(walk, 'content');
}

function writeHeader(walk: Walk, kind: number, count: number): void {
  reserve(walk, count);
  encoding.write(walk.out, kind);
  encoding.writeVarUint(walk.out, count);
}

function writeLeaf(walk: Walk, value: unknown, minBytes: number): void {
  reserve(walk, minBytes);
  encoding.writeAny(walk.out, value as never);
}

function writeText(walk: Walk, text: string): void {
  const { out } = walk;
  reserve(walk, text.length);

  let isShortAscii = text.length <= MAX_SHORT_LENGTH;
  for (let at = 0; isShortAscii && at < text.length; at += 1) {
    isShortAscii = text.charCodeAt(at) < 128;
  }
  if (!isShortAscii) {
    encoding.writeVarString(out, text);
    return;
  }

  encoding.write(out, text.length);
  for (let at = 0; at < text.length; at += 1) encoding.write(out, text.charCodeAt(at));
}

/** Ends the walk before it writes what cannot fit. Measuring the output each time would be slow. */
function reserve(walk: Walk, minBytes: number): void {
  walk.uncheckedBytes += minBytes + 1;
  if (walk.uncheckedBytes < CHECK_BYTES) return;

  walk.uncheckedBytes = 0;
  if (encoding.length(walk.out) + minBytes > walk.maxBytes) throw TOO_LARGE;
}

function unsupported({ keys }: Walk, problem: string, maxLength?: number): TypeError {
  const path = keys.join('.');
  const shown = maxLength ? `${path.slice(0, maxLength)}…` : path;
  return new TypeError(`${shown} cannot be sent between devices: ${problem}.`);
}

const ERROR_FIELDS = ['name', 'message', 'stack', 'cause'] as const;
const TOO_LARGE = Symbol();
const CHECK_BYTES = 4096;
/** Deeper than any realistic value, but well short of a stack overflow. */
const MAX_DEPTH = 500;
