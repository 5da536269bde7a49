/** The randomness and the cryptography that hosts bring, as each platform has its own. */
export interface Ids {
  /** 128 random bits as base64url. */
  readonly randomId: () => string;
  /** SHA-256 as text. */
  readonly digest: (text: string) => string;
}
