/**
 * Authenticates peers with an HMAC keyed by the cluster's secret. Uses `@noble/hashes` because
 * `crypto.subtle` is unavailable over plain HTTP.
 *
 * @packageDocumentation
 */
import { hmac } from '@noble/hashes/hmac.js';
import { sha256 } from '@noble/hashes/sha2.js';

/** A secret that the members of a cluster share. */
export class SharedSecret {
  readonly #key: Uint8Array;

  constructor(text: string) {
    this.#key = new TextEncoder().encode(text);
  }

  /** Returns the HMAC-SHA-256 of `parts`. */
  prove(...parts: readonly string[]): Uint8Array<ArrayBuffer> {
    // JSON keeps the boundaries between parts unambiguous.
    const text = new TextEncoder().encode(JSON.stringify(['doyen.v1', ...parts]));
    return new Uint8Array(hmac(sha256, this.#key, text));
  }

  /**
   * Returns the key to a private room on its server. The room's id is a hash of this key, so a
   * signaling server, which sees only the id, cannot enter.
   */
  roomKey(cluster: string): string {
    return this.prove('room', cluster).join();
  }

  /** Verifies a proof in constant time, to prevent timing attacks. */
  isProof(bytes: Uint8Array, ...parts: readonly string[]): boolean {
    const proof = this.prove(...parts);
    const difference = proof.reduce((all, byte, at) => all | (byte ^ (bytes[at] ?? 0)), 0);
    return bytes.length === proof.length && difference === 0;
  }
}
