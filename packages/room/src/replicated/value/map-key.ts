/**
 * Returns what to use in a `Map` or a `Set` in place of a value that a visitor can choose.
 *
 * V8 hashes strings with a random seed, but numbers without one. Thousands of chosen numbers would
 * all land in one bucket, and filling the table would take quadratic time. There are too few small
 * integers for that, so those skip the conversion.
 */
export function mapKeyOf(value: unknown): unknown {
  if (typeof value !== 'number' || (value & 0xffff) === value) return value;
  return `\0${value}`;
}
