import * as v from 'valibot';
import { isObject, type JsonObject, toJson } from '../replicated/value/json.ts';

/** A page's whole value, so any earlier one can be lost. A page numbers its versions from 1. */
export type Update = readonly [instance: string, version: number, user: string, value: JsonObject];

export interface Frame {
  readonly type: 'frame';
  readonly updates: readonly Update[];
  /** Asks for an `ack` with this number. */
  readonly request?: number | undefined;
  /** Asks the recipient to pass the sender's value on to every page but these instances. */
  readonly except?: readonly string[] | undefined;
}

export type Message =
  | Frame
  | { readonly type: 'ack'; readonly request: number }
  /** The recipient need no longer pass the sender's value on. */
  | { readonly type: 'withdraw' };

export const encode = (message: Message): Uint8Array =>
  new TextEncoder().encode(JSON.stringify(message));

/** Returns `null` for a later release's type. @throws if the bytes are not a valid message. */
export function decode(bytes: Uint8Array): Message | null {
  if (bytes.length > MAX_PRESENCE_FRAME_BYTES) throw new RangeError('it is too large');
  const json: unknown = JSON.parse(new TextDecoder().decode(bytes));
  const { type } = Object(json);
  const isKnown = schema.options.some(({ entries }) => entries.type.literal === type);
  if (typeof type === 'string' && !isKnown) return null;

  // Without `abortEarly`, every two bytes of a malformed list would produce an error message.
  return v.parse(schema, json, { abortEarly: true });
}

/** Returns a frozen copy. @throws TypeError, or DoyenError `invalid-value` or `too-large`. */
export function toValue(value: unknown, operation: string): JsonObject {
  const json = toJson(value, { operation, label: 'presence', maxBytes: MAX_PRESENCE_BYTES });
  if (isObject(json)) return json;
  throw new TypeError(`${operation}: presence must be an object, such as { cursor: null }.`);
}

const MAX_PRESENCE_BYTES = 8 * 1024;
const MAX_PRESENCE_FRAME_BYTES = 16 * 1024;
/** A frame's updates take up to this much, which leaves room for `except`. */
export const UPDATES_BYTES = 12 * 1024;
export const MAX_EXCEPTED_PAGES = 64;

const count = v.pipe(v.number(), v.safeInteger(), v.minValue(1));
const name = v.pipe(v.string(), v.maxLength(128));
const value = v.pipe(
  v.unknown(),
  v.transform((json) => toValue(json, 'decode')),
);
const schema = v.variant('type', [
  v.object({
    type: v.literal('frame'),
    updates: v.array(v.tuple([name, count, name, value])),
    request: v.optional(count),
    except: v.optional(v.pipe(v.array(name), v.maxLength(MAX_EXCEPTED_PAGES))),
  }),
  v.object({ type: v.literal('ack'), request: count }),
  v.object({ type: v.literal('withdraw') }),
]);
