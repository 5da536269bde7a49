// Values are in lib0's `any` encoding, where the first byte of each is its kind. lib0 handles the
// other kinds, but would need a converted copy of every container, and is slow with short strings.
export const BYTES = 116;
export const ARRAY = 117;
export const OBJECT = 118;
export const STRING = 119;

/** A type that lib0 lacks is an object with its name under this key, and a `content`. */
export const TYPE = '$';

/** Up to this length, a loop converts ASCII faster than a `TextEncoder` or `TextDecoder` does. */
export const MAX_SHORT_LENGTH = 32;
