import { MAX_META_BYTES } from '../base/member.ts';
import { byteLength, formatValue } from '../base/validation.ts';

/**
 * A copy of what JSON keeps of `meta`, so that later changes to it go unseen.
 * @throws TypeError when it is no JSON, RangeError above 1 KiB.
 */
export function plainMeta(meta: unknown): unknown {
  if (meta === undefined) return undefined;
  let json: string | undefined;
  try {
    json = JSON.stringify(meta);
  } catch (cause) {
    throw new TypeError(`meta must be JSON, but serializing it failed: ${String(cause)}`, {
      cause,
    });
  }
  if (json === undefined) throw new TypeError(`meta must be JSON, got ${formatValue(meta)}`);
  const sizeBytes = byteLength(json);
  if (sizeBytes > MAX_META_BYTES) {
    throw new RangeError(`meta must be at most ${MAX_META_BYTES} bytes of JSON, got ${sizeBytes}`);
  }
  return JSON.parse(json);
}
