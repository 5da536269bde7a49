// Parsed JSON takes 2 to 50 times the memory of its text. So what is kept only in case someone asks
// for it, such as a logged input or an old patch, is kept as text (R42).
import { copyMeasurement, type Json, parseJson, sizeOf } from './json.ts';

/**
 * Stands for an object or array. `JSON.stringify()`, `sizeOf()`, `depthOf()`, `mutableCopy()`,
 * `diff()` and `applyPatch()` treat it as that value. Any other reader must {@link expand} it.
 */
export class JsonText {
  readonly text: string;

  constructor(value: object) {
    this.text = JSON.stringify(value);
    copyMeasurement(this, value);
  }

  toJSON(): unknown {
    return JSON.parse(this.text);
  }
}

/** Returns a stand-in for an immutable value, or the value itself if that would save little. */
export function compact(value: Json): Json {
  const isContainer = typeof value === 'object' && value !== null;
  if (!isContainer || value instanceof JsonText || sizeOf(value) < MIN_TEXT_BYTES) return value;
  return new JsonText(value) as unknown as Json;
}

/** Undoes {@link compact}. */
export function expand<Value extends Json | undefined>(value: Value): Value | Json {
  return value instanceof JsonText ? parseJson(value.toJSON(), Infinity) : value;
}

const MIN_TEXT_BYTES = 128;
