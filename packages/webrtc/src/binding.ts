import type { SharedSecret } from '@doyen/core/internal/network';

/**
 * Channel binding (RFC 5056). Each end proves that it knows the secret, and the proof covers both
 * DTLS certificate fingerprints, which rules out a man in the middle.
 */
export class Binding {
  readonly #secret: SharedSecret;
  readonly #cluster: string;
  readonly #own: End;
  readonly #other: End;
  #isTaken = false;

  /** `self` and `other` are the local and remote instance ids. */
  constructor(secret: SharedSecret, cluster: string, self: string, other: string) {
    this.#own = { instance: self, fingerprint: null };
    this.#other = { instance: other, fingerprint: null };
    this.#secret = secret;
    this.#cluster = cluster;
  }

  /** Records the fingerprint from the local or remote description. */
  described(end: 'own' | 'other', sdp: string): void {
    (end === 'own' ? this.#own : this.#other).fingerprint = fingerprintOf(sdp);
  }

  /**
   * Returns the proof to send first, or `null` if it was already taken or a fingerprint is
   * unusable.
   */
  takeProof(): Uint8Array<ArrayBuffer> | null {
    const parts = this.#parts(this.#own, this.#other);
    if (!parts || this.#isTaken) return null;
    this.#isTaken = true;
    return this.#secret.prove(...parts);
  }

  /** Verifies that the peer knows the secret and saw the same fingerprints. */
  isProof(bytes: Uint8Array): boolean {
    const parts = this.#parts(this.#other, this.#own);
    return parts !== null && this.#secret.isProof(bytes, ...parts);
  }

  /** Listing the sender first prevents reflection attacks. */
  #parts(sender: End, receiver: End): readonly string[] | null {
    if (!sender.fingerprint || !receiver.fingerprint) return null;
    const ends = [sender.instance, sender.fingerprint, receiver.instance, receiver.fingerprint];
    return ['channel', this.#cluster, ...ends];
  }
}

interface End {
  readonly instance: string;
  fingerprint: string | null;
}

/**
 * Extracts the SHA-256 fingerprint. Returns `null` if there are several, since DTLS would accept
 * any of them.
 */
function fingerprintOf(sdp: string): string | null {
  const found = new Set(
    sdp.match(/^a=fingerprint:.*$/gim)?.map((line) => line.trim().toUpperCase()),
  );
  const [fingerprint = ''] = found;
  return found.size === 1 && SHA_256.test(fingerprint) ? fingerprint : null;
}

const SHA_256 = /^A=FINGERPRINT:SHA-256 [0-9A-F:]{95}$/;
