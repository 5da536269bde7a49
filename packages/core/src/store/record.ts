/** Whether `value` is a nonempty byte array within the size limit. */
export function isRecord(value: unknown): value is Uint8Array {
  return isBytes(value) && value.length > 0 && value.length <= MAX_RECORD_BYTES;
}

/** Unlike `instanceof`, also accepts a `Uint8Array` from another realm, such as an iframe. */
export function isBytes(value: unknown): value is Uint8Array {
  return Object.prototype.toString.call(value) === '[object Uint8Array]';
}

/** Compares byte by byte. `null` means no record. */
export function isSameRecord(stored: unknown, expected: Uint8Array | null): boolean {
  if (stored === null || expected === null) return stored === expected;
  if (!isBytes(stored) || stored.length !== expected.length) return false;
  return stored.every((byte, index) => byte === expected[index]);
}

/**
 * Twice the size needed for 100 voters with maximum-length IDs. Empty records are invalid too,
 * because some file systems leave an empty file after a power failure.
 */
export const MAX_RECORD_BYTES = 64 * 1024;

/** Timeout for one read or write. Long enough for a sleeping disk to spin up. */
export const MAX_STORE_MS = 10_000;
