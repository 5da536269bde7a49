import * as v from 'valibot';
import { isObject, type JsonObject, toJson } from '../replicated/value/json.ts';

/** A page numbers its values from 1. Each message has the whole value, so any other can be lost. */
export type Message =
  | { type: 'value'; version: number; user: string; value: JsonObject; wantsAck: boolean }
  | { type: 'ack'; version: number };

export const encode = (message: Message): Uint8Array =>
  new TextEncoder().encode(JSON.stringify(message));

/** @throws if the bytes are not a valid message. */
export function decode(bytes: Uint8Array): Message {
  if (bytes.length > 2 * MAX_PRESENCE_BYTES) throw new RangeError('it is too large');
  const message = v.parse(schema, JSON.parse(new TextDecoder().decode(bytes)));
  return message.type === 'ack' ? message : { ...message, value: toValue(message.value, 'decode') };
}

/** Returns a frozen copy. @throws TypeError, or DoyenError `invalid-value` or `too-large`. */
export function toValue(value: unknown, operation: string): JsonObject {
  const json = toJson(value, { operation, label: 'presence', maxBytes: MAX_PRESENCE_BYTES });
  if (isObject(json)) return json;
  throw new TypeError(`${operation}: presence must be an object, such as { cursor: null }.`);
}

const version = v.pipe(v.number(), v.safeInteger(), v.minValue(1));
const schema = v.variant('type', [
  v.object({
    type: v.literal('value'),
    version,
    user: v.pipe(v.string(), v.maxLength(128)),
    value: v.unknown(),
    wantsAck: v.boolean(),
  }),
  v.object({ type: v.literal('ack'), version }),
]);

const MAX_PRESENCE_BYTES = 8 * 1024;
