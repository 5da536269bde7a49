import type { SharedSecret } from '@doyen/core/internal';

/**
 * Shows one end of a channel that the other end knows the secret, and that no server sits between them: each
 * end sends a proof that holds the fingerprints of both certificates, as it knows them from the descriptions.
 */
export class Binding {
  readonly #secret: SharedSecret;
  readonly #cluster: string;
  readonly #own: End;
  readonly #other: End;
  #isTaken = false;

  /** `self` and `other` are the instances at both ends. */
  constructor(secret: SharedSecret, cluster: string, self: string, other: string) {
    this.#own = { instance: self, fingerprint: null };
    this.#other = { instance: other, fingerprint: null };
    this.#secret = secret;
    this.#cluster = cluster;
  }

  /** This end has made its description, or has got the one of the other end. */
  described(end: 'own' | 'other', sdp: string): void {
    (end === 'own' ? this.#own : this.#other).fingerprint = fingerprintOf(sdp);
  }

  /** This end sends its proof once, before any message; `null` when a description has no fingerprint to rely on. */
  takeProof(): Uint8Array<ArrayBuffer> | null {
    const parts = this.#parts(this.#own, this.#other);
    if (!parts || this.#isTaken) return null;
    this.#isTaken = true;
    return this.#secret.prove(...parts);
  }

  /** Whether these bytes can only come from an end that knows the secret and has the same descriptions. */
  isProof(bytes: Uint8Array): boolean {
    const parts = this.#parts(this.#other, this.#own);
    return parts !== null && this.#secret.isProof(bytes, ...parts);
  }

  /** The sender comes first, so that an end cannot send back what it got. */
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

/** The fingerprint in a description; `null` when there are several, as DTLS would take any of them. */
function fingerprintOf(sdp: string): string | null {
  const found = new Set(
    sdp.match(/^a=fingerprint:.*$/gim)?.map((line) => line.trim().toUpperCase()),
  );
  const [fingerprint = ''] = found;
  return found.size === 1 && SHA_256.test(fingerprint) ? fingerprint : null;
}

const SHA_256 = /^A=FINGERPRINT:SHA-256 [0-9A-F:]{95}$/;
