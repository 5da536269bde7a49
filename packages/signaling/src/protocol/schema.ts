/** Helpers for validating untrusted messages with valibot. */
import * as v from 'valibot';

/** A non-negative safe integer. */
export const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));

/**
 * Returns a copy of `value` without unknown fields, or `undefined` if it does not match the schema.
 */
export function read<T>(schema: v.GenericSchema<unknown, T>, value: unknown): T | undefined {
  const result = v.safeParse(schema, value, { abortEarly: true });
  return result.success ? result.output : undefined;
}

/** Like `JSON.parse()`, but returns `undefined` for invalid JSON. */
export function parseJson(json: string): unknown {
  try {
    return JSON.parse(json);
  } catch {
    // No schema accepts `undefined`, so the caller treats it as an invalid message.
    return undefined;
  }
}
