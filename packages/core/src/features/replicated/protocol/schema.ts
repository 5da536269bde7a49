// Validates everything that comes from another member or from a journal (R18).
import * as v from 'valibot';
import { isObject, MAX_VALUE_DEPTH, toJson } from '../value/json.ts';
import type { Message } from './messages.ts';
import { MAX_LINEAGE, type Snapshot } from './snapshot.ts';

/** Skips immutable objects that have passed before, so that validating a step costs little. */
function cached(schema: v.GenericSchema) {
  const valid = new WeakSet<object>();
  return v.custom((input) => {
    if (valid.has(input as object)) return true;
    if (!v.is(schema, input)) return false;
    valid.add(input as object);
    return true;
  }, 'Invalid structure');
}

const count = v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(2 ** 52));
const text = v.pipe(v.string(), v.maxLength(512));
export const ballotSchema = v.pipe(text, v.regex(/^(0|[1-9]\d{0,15})\//));
const ballot = ballotSchema;
const stamp = v.object({ ballot, step: count });
const voterSet = v.custom((set) => isObject(set) && v.is(v.array(text), Object.values(set)));

const header = v.object({
  ...stamp.entries,
  fork: ballot,
  voters: cached(v.pipe(v.array(voterSet), v.minLength(1), v.maxLength(2))),
  lineage: v.pipe(v.array(cached(v.object({ ballot, index: count }))), v.maxLength(MAX_LINEAGE)),
  version: count,
  createdAt: count,
});
const timer = v.object({ name: text, dueAt: count, from: v.object({ id: text, instance: text }) });
const outcomes = v.array(v.object({ id: count, index: count }));
export const snapshotSchema = v.object({
  ...header.entries,
  value: v.custom((value) => typeof value === 'object' && value !== null),
  time: count,
  timers: cached(v.array(cached(timer))),
  callers: v.array(cached(v.object({ instance: text, id: count, index: count, outcomes }))),
  horizon: count,
});

/** Leaves room for the message that surrounds a value. */
const ENVELOPE_DEPTH = MAX_VALUE_DEPTH + 16;
const path = v.pipe(v.array(v.union([v.string(), v.number()])), v.maxLength(ENVELOPE_DEPTH));
const operation = v.union([
  v.strictTuple([v.literal('set'), path, v.nonOptional(v.unknown())]),
  v.strictTuple([v.literal('splice'), path, count, count, v.custom(Array.isArray)]),
  v.strictTuple([v.literal('delete'), path]),
]);
const update = v.object({
  snapshot: v.optional(snapshotSchema),
  deltas: v.array(v.object({ base: stamp, patch: v.array(operation) })),
});
const profile = v.object({ revision: count, version: v.nullable(count), device: text });
/** A voter becomes a key in the snapshot, which replicas and journals must be able to parse. */
const voter = v.nullable(v.pipe(text, v.notValue('__proto__')));

/** The compiler checks that every field of the message has a schema. */
function message<Type extends Message['type']>(
  type: Type,
  fields: Record<Exclude<keyof Message<Type>, 'type'>, v.GenericSchema>,
) {
  return v.object({ ...(fields as object), type: v.literal(type) });
}

export const requestSchema = v.variant('type', [
  message('accept', {
    ballot,
    sequence: count,
    update: v.optional(update),
    committed: count,
    time: count,
  }),
  message('prepare', { ballot, leader: text }),
  message('fetch', { ballot, base: stamp }),
]);

const messageSchema = v.variant('type', [
  message('accepted', { ballot, sequence: count, voter, stamp, settledId: count }),
  requestSchema,
  message('calls', {
    ballot,
    seenIndex: count,
    previousId: count,
    calls: v.array(v.object({ id: count, name: text })),
  }),
  message('hello', { profile }),
  message('welcome', { profile, acknowledgedRevision: count }),
  message('absent', {}),
  message('promise', {
    ballot,
    voter,
    header: v.nullable(header),
    bytes: count,
    time: count,
    committedIndex: count,
    isDefeated: v.boolean(),
    wasLeaderless: v.optional(v.boolean()),
  }),
  message('fetched', { ballot, update }),
  message('nack', { ballot }),
]);

const packetSchema = v.strictTuple([text, messageSchema]);

/** @throws if `json` is not a valid packet. */
export function parsePacket(json: string): readonly [state: string, message: Message] {
  return parse(packetSchema, json) as [string, Message];
}

/** Parses and freezes untrusted JSON. @throws if it does not match `schema`. */
export function parse(schema: v.GenericSchema, json: string): unknown {
  const limits = { operation: 'parse', label: 'data', maxBytes: Infinity };
  const value = toJson(JSON.parse(json), { ...limits, maxDepth: ENVELOPE_DEPTH });
  v.assert(schema, value);
  return value;
}

/** A well-formed patch can still produce a malformed snapshot. @throws if it has. */
export function checkSnapshot(value: unknown): Snapshot {
  v.assert(snapshotSchema, value);
  return value as Snapshot;
}
