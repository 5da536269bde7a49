import { base64url } from '@doyen/core/internal';
import { digest } from 'lib0/hash/sha256';

/**
 * Returns the SHA-256 of a string's UTF-8 encoding, as base64url. `crypto.subtle` does not fit: it
 * is asynchronous, and unavailable on plain HTTP.
 */
export function sha256(text: string): string {
  return base64url(digest(new TextEncoder().encode(text)));
}
