/** Whether `value` is the bytes of a record: some, and not more than a store takes. */
export function isRecord(value: unknown): value is Uint8Array {
  return isBytes(value) && value.length > 0 && value.length <= MAX_RECORD_BYTES;
}

/** Whether `value` is a `Uint8Array`, also one of another realm, such as a frame, which has its own class. */
export function isBytes(value: unknown): value is Uint8Array {
  return Object.prototype.toString.call(value) === '[object Uint8Array]';
}

/** Whether a stored value is the record `expected`, byte by byte; `null` stands for no record. */
export function isSameRecord(stored: unknown, expected: Uint8Array | null): boolean {
  if (stored === null || expected === null) return stored === expected;
  if (!isBytes(stored) || stored.length !== expected.length) return false;
  return stored.every((byte, index) => byte === expected[index]);
}

/**
 * Largest record. A hundred voters with the longest of ids fit into half of it, and it is still
 * written in one go. The smallest has one byte: an empty file is what some file systems leave behind
 * after a power cut.
 */
export const MAX_RECORD_BYTES = 64 * 1024;
