import { byteLength, shown } from '../base/validation.ts';
import { META_BYTES_MAX } from '../machine/wire/record.ts';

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
  if (json === undefined) throw new TypeError(`meta must be JSON, got ${shown(meta)}`);
  const sizeBytes = byteLength(json);
  if (sizeBytes > META_BYTES_MAX) {
    throw new RangeError(`meta must be at most ${META_BYTES_MAX} bytes of JSON, got ${sizeBytes}`);
  }
  return JSON.parse(json);
}
