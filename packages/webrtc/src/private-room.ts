import { privateRoomIdOf, type SharedSecret } from '@doyen/core/internal/network';
import { xchacha20poly1305 } from '@noble/ciphers/chacha.js';
import { Binding } from './binding.ts';
import type { Room } from './room.ts';

/**
 * A room protected by a shared secret. The server cannot learn the cluster name, or read or modify
 * signals (W6).
 */
export class PrivateRoom implements Room {
  readonly id: string;
  readonly #secret: SharedSecret;
  readonly #cluster: string;
  readonly #key: Uint8Array;

  constructor(secret: SharedSecret, cluster: string) {
    this.#secret = secret;
    this.#cluster = cluster;
    this.#key = this.#secret.prove('signals', cluster);
    this.id = privateRoomIdOf({ cluster, key: secret.roomKey(cluster) });
  }

  seal(text: string): string {
    // Random 24-byte nonces do not collide in practice, so nodes need no shared counter.
    const nonce = crypto.getRandomValues(new Uint8Array(NONCE_BYTES));
    const sealed = xchacha20poly1305(this.#key, nonce).encrypt(new TextEncoder().encode(text));
    return btoa(String.fromCharCode(...nonce, ...sealed));
  }

  unseal(sealed: string): string | null {
    try {
      const bytes = Uint8Array.from(atob(sealed), (letter) => letter.charCodeAt(0));
      const cipher = xchacha20poly1305(this.#key, bytes.subarray(0, NONCE_BYTES));
      return new TextDecoder().decode(cipher.decrypt(bytes.subarray(NONCE_BYTES)));
    } catch {
      // The sender has another secret, or the text was changed on its way.
      return null;
    }
  }

  bind(self: string, other: string): Binding {
    return new Binding(this.#secret, this.#cluster, self, other);
  }
}

const NONCE_BYTES = 24;
