import { MAX_META_BYTES } from '../base/member.ts';
import { byteLength, formatValue } from '../base/validation.ts';

/**
 * Copies `meta` through JSON, so that later mutations have no effect.
 * @throws TypeError if it is not serializable, or RangeError if it exceeds 1 KiB.
 */
export function plainMeta(meta: unknown, operation: string): unknown {
  if (meta === undefined) return undefined;

  let json: string | undefined;
  try {
    json = JSON.stringify(meta);
  } catch (cause) {
    throw new TypeError(
      `${operation}: meta must be JSON, but serializing it failed: ${String(cause)}`,
      {
        cause,
      },
    );
  }
  if (json === undefined) {
    throw new TypeError(`${operation}: meta must be JSON, got ${formatValue(meta)}`);
  }

  const sizeBytes = byteLength(json);
  if (sizeBytes > MAX_META_BYTES) {
    throw new RangeError(
      `${operation}: meta must be at most ${MAX_META_BYTES} bytes of JSON, got ${sizeBytes}`,
    );
  }

  return JSON.parse(json);
}
