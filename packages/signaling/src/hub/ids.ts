/** Platform-specific randomness and hashing, supplied by the adapter. */
export interface Ids {
  /** 128 random bits as base64url. */
  readonly randomId: () => string;
  /** Returns a SHA-256 digest as a string. */
  readonly digest: (text: string) => string;
}
