import type { Rule } from '../../../base/validation.ts';

/** The empty string is not a cursor, because an `EventSource` uses it for a missing id. */
export function isCursor(value: unknown): boolean {
  return typeof value === 'string' ? value !== '' : Number.isFinite(value);
}

export const OPTIONAL_CURSOR: Rule = {
  expected: "the event's id as a string or a finite number, or undefined if it has none",
  isMet: (value) => isCursor(value) || value === undefined || value === '',
};
