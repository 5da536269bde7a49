// What a room's server keeps of a call that has changed nothing (D33a to D33c).
//
// An application turns a visitor down by throwing or by returning early, and no action even sees a
// replay that claims to have failed. Whatever such a call left behind, any visitor could make the
// server store, hold in memory and send to every page.
import * as v from 'valibot';
import { isObject, type Json, sizeOf } from '../value/json.ts';
import { expand } from '../value/json-text.ts';
import type { CallerRecord, CallerTable, LoggedCall, Outcome } from './snapshot.ts';

/**
 * Returns the same object if the call is small. The schema limits its other fields to numbers and
 * short strings.
 */
export function abridgeCall(call: LoggedCall): LoggedCall {
  const { input, error } = call;
  const { meta, ...from } = call.from;
  if ([input, error, meta].every(isSmall)) return call;

  // An action can depend on its caller's `meta`, so the input is useless without that.
  if (error === undefined) return { ...call, from, input: OMITTED_INPUT };
  return { ...call, from, error: isSmall(error) ? error : summarize(error) };
}

/** Whether a server has omitted the call's input, so that its action must never run again. */
export function lacksInput({ input }: LoggedCall): boolean {
  return isObject(input) && input[OMITTED] === true && sizeOf(input) === sizeOf(OMITTED_INPUT);
}

/**
 * Returns the error to keep until its caller has seen it. A validation error often contains the
 * input, and a visitor who never acknowledged any could fill the caller table with them.
 */
export function abridgeError(error: Json, table: CallerTable, caller?: CallerRecord): Json {
  // Without this exception, such a visitor could spoil everyone else's ordinary errors.
  if (isSmall(error) && !caller?.outcomes.length) return error;

  const isTooLarge = sizeOf(error) > MAX_SERVER_ERROR_BYTES;
  const isFull = unseenBytes(table, (outcome) => outcome.error) > MAX_UNSEEN_ERROR_BYTES;
  return isTooLarge || isFull ? summarize(error) : error;
}

/**
 * Whether to keep the outcome of a replay that has changed nothing. A visitor can invent pages that
 * will never acknowledge one, and an action that declines often returns a part of its input.
 */
export function hasRoomForReplay(outcome: object, table: CallerTable): boolean {
  return sizeOf(outcome) + unseenBytes(table, (each) => each) <= MAX_INERT_REPLAY_BYTES;
}

/** Adds up one part of each outcome that its caller has yet to acknowledge. */
function unseenBytes({ callers }: CallerTable, partOf: (outcome: Outcome) => unknown): number {
  let bytes = 0;
  for (const { outcomes } of callers) {
    for (const part of outcomes.map(partOf)) {
      if (part !== undefined) bytes += sizeOf(part);
    }
  }
  return bytes;
}

/**
 * Bytes alone would not do. An empty array takes two of them as JSON and over a hundred in memory,
 * so a log full of short inputs could still take 300 MB.
 */
function isSmall(value: Json | undefined): boolean {
  return sizeOf(value) <= MAX_INERT_BYTES && countContainers(expand(value)) <= MAX_INERT_CONTAINERS;
}

function countContainers(value: unknown): number {
  if (typeof value !== 'object' || value === null) return 0;
  return Object.values(value).reduce((count, child) => count + countContainers(child), 1);
}

/**
 * Keeps an error's class, the start of its message, and simple fields such as `code`. The error of
 * a forged replay can be any value.
 */
function summarize(error: Json): Json {
  if (v.is(simpleValue, error)) return error;
  if (!v.is(serializedError, error)) return OMITTED_ERROR;

  // A slice of a string would keep all of that string in memory, so copy its characters.
  const message = [...error.message.slice(0, SUMMARY_LENGTH)].join('');
  const fields = error.fields.filter((field) => v.is(simpleField, field));
  const { kind, className, name } = error;
  return { kind, className, name, message, fields: fields.slice(0, SUMMARY_FIELDS) };
}

const shortText = v.pipe(v.string(), v.maxLength(64));
const simpleValue = v.strictObject({
  kind: v.literal('value'),
  value: v.union([shortText, v.number(), v.boolean(), v.null()]),
});
const simpleField = v.strictTuple([shortText, simpleValue, v.boolean()]);
const serializedError = v.strictObject({
  kind: v.literal('error'),
  className: shortText,
  name: shortText,
  message: v.string(),
  fields: v.array(v.unknown()),
});

const OMITTED = 'doyen:omitted';
/** A placeholder rather than a field of the call, because older pages refuse unknown fields. */
const OMITTED_INPUT = { [OMITTED]: true };
const OMITTED_ERROR = {
  kind: 'error',
  className: 'Error',
  name: 'Error',
  message: "The action threw a value that is too large for the room's server to keep.",
  fields: [],
};
const MAX_INERT_BYTES = 1024;
const MAX_INERT_CONTAINERS = 32;
const MAX_SERVER_ERROR_BYTES = 16 * 1024;
const MAX_UNSEEN_ERROR_BYTES = 256 * 1024;
const MAX_INERT_REPLAY_BYTES = 64 * 1024;
const SUMMARY_LENGTH = 500;
const SUMMARY_FIELDS = 4;
