import { base64url } from '../base/bytes.ts';
import { formatValue } from '../base/validation.ts';

/**
 * Generates a secret for `webrtc({ secret })` or `websocket({ secret })`, to share by link or QR
 * code. Anyone who has it can join the cluster and become the leader.
 *
 * @returns 32 random bytes, encoded as 43 base64url characters.
 * @example
 * const secret = createSecret();
 * const invitation = `${location.origin}/#room=${secret}`;
 */
export function createSecret(): string {
  return base64url(crypto.getRandomValues(new Uint8Array(32)));
}

/**
 * Reads a `secret` option, and returns `undefined` for `'none'`. There is no exception for
 * localhost, because a proxy makes every deployment look like it.
 *
 * @throws TypeError if it is missing, or like {@link checkSecret}.
 */
export function readSecret(secret: unknown, operation: string): string | undefined {
  if (secret === 'none') return undefined;
  // A failed lookup and `a && b` produce these values, so none of them may open a cluster.
  if (!secret) {
    throw new TypeError(
      `${operation}: secret is ${formatValue(secret)}. Without one, anyone could join. Pass a result of createSecret() that only the members get, or secretFromUrl() to invite them by link. Pass secret: 'none' if the cluster is public, or your server checks who enters it.`,
    );
  }

  checkSecret(secret, operation);
  return secret as string;
}

/**
 * Rejects secrets that look hand-picked, which the signaling server could brute-force. Error
 * messages never include the secret.
 *
 * @throws TypeError if the secret is not a string, or RangeError if it is malformed or guessable.
 */
export function checkSecret(secret: unknown, operation: string): void {
  const expected = `${operation}: secret must be 32 random bytes from createSecret()`;
  if (typeof secret !== 'string') throw new TypeError(`${expected}, got ${formatValue(secret)}`);
  if (secret.length !== SECRET_LENGTH || !/^[\w-]+$/.test(secret)) {
    throw new RangeError(`${expected}, got ${describeMalformed(secret)}`);
  }
  if (!isRandom(secret)) throw new RangeError(`${expected}, got a guessable string`);
}

function describeMalformed(secret: string): string {
  // The output of `openssl rand -hex` or `-base64`.
  if (/^([\da-f]{32,}|[a-z\d+/]+=+|[a-z\d+/]{64,})\s*$/i.test(secret)) {
    return `hex or base64. To make one, run: node -p "crypto.randomBytes(32).toString('base64url')"`;
  }

  const { length } = secret;
  const damage = length < SECRET_LENGTH ? 'truncated' : 'altered';
  return `a malformed string of ${length} characters. If it came from a link, the link was ${damage}: ask for it again.`;
}

/** Fewer than one in 10^9 results of `createSecret()` fail this check. */
function isRandom(secret: string): boolean {
  return (
    /[a-z]/.test(secret) && /[A-Z]/.test(secret) && new Set(secret).size >= MIN_DISTINCT_CHARACTERS
  );
}

const SECRET_LENGTH = 43;
/** A random secret has 31 distinct characters on average. */
const MIN_DISTINCT_CHARACTERS = 16;
