// Estimates the heap that JSON takes once it is parsed, which depends on its shape far more than on
// its length. The sizes are those of V8 without pointer compression, rounded up.
import { isArray, type Json, sizeOf } from './json.ts';
import { JsonText } from './json-text.ts';

/** Visits every part of an immutable value. */
export function footprintOf(root: Json): number {
  const layouts = new Set<string>();

  function visit(value: Json): number {
    if (typeof value === 'string') return PRIMITIVE_BYTES + CHARACTER_BYTES * value.length;
    if (typeof value === 'number' && value !== (value | 0)) return PRIMITIVE_BYTES;
    if (typeof value !== 'object' || value === null) return 0;
    if (value instanceof JsonText) return OBJECT_BYTES + CHARACTER_BYTES * sizeOf(value);

    if (isArray(value)) {
      let bytes = ARRAY_BYTES + SLOT_BYTES * value.length;
      for (let at = 0; at < value.length; at += 1) bytes += visit(value[at] as Json);
      return bytes;
    }

    // Objects share a hidden class only as far as they have the same keys in the same order.
    let bytes = OBJECT_BYTES;
    const keys = Object.keys(value);
    const layout = keys.length > MAX_LAYOUT_KEYS ? undefined : keys.join();
    const isKnown = layout !== undefined && layouts.has(layout);
    if (layout !== undefined && !isKnown) bytes += LAYOUT_BYTES;
    if (layout !== undefined) layouts.add(layout);
    if (isDigit(keys[0]?.charCodeAt(0))) bytes += INDEXES_BYTES;

    for (const key of keys) {
      bytes += isKnown ? 2 * SLOT_BYTES : KEY_BYTES + CHARACTER_BYTES * key.length;
      bytes += visit(value[key] as Json);
    }
    return bytes;
  }

  return visit(root);
}

/** The same for text that has yet to be parsed. It takes every key for a new one. */
export function footprintOfText(text: string): number {
  let bytes = CHARACTER_BYTES * text.length;
  let isInString = false;
  for (let at = 0; at < text.length; at += 1) {
    const character = text[at];
    if (character === '"') {
      isInString = !isInString;
      if (isInString) bytes += PRIMITIVE_BYTES;
    } else if (isInString) {
      if (character === '\\') at += 1;
    } else if (character === '{') {
      bytes += OBJECT_BYTES + (isDigit(text.charCodeAt(at + 2)) ? INDEXES_BYTES : 0);
    } else if (character === '[') {
      bytes += ARRAY_BYTES;
    } else if (character === ':') {
      bytes += KEY_BYTES;
    } else if (character === ',' || character === '.') {
      bytes += SLOT_BYTES;
    }
  }
  return bytes;
}

const isDigit = (code = 0): boolean => code >= 0x30 && code <= 0x39;

const SLOT_BYTES = 8;
const CHARACTER_BYTES = 2;
const PRIMITIVE_BYTES = 16;
const ARRAY_BYTES = 88;
const OBJECT_BYTES = 72;
const KEY_BYTES = 80;
const LAYOUT_BYTES = 160;
/** An object with numeric keys has a second table for them. */
const INDEXES_BYTES = 160;
/** A wider object is a hash table, and shares nothing with others. */
const MAX_LAYOUT_KEYS = 16;
