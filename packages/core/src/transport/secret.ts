import { formatValue } from '../base/validation.ts';

/**
 * A new secret for `webrtc({ secret })` and `websocket({ secret })`: 32 random bytes as 43 letters, to be
 * shared by a link or a QR code. Everybody who has it can join the cluster and become its leader.
 */
export function createSecret(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(32));
  const base64 = btoa(String.fromCharCode(...bytes));
  return base64.replaceAll('+', '-').replaceAll('/', '_').replace('=', '');
}

/**
 * Refuses a secret that a person may have chosen: the signaling server could find it by trying many. The
 * error does not show it.
 *
 * @throws TypeError when it is no text, else RangeError.
 */
export function checkSecret(secret: unknown, operation: string): void {
  if (secret === undefined) {
    throw new TypeError(
      `${operation}: secret is undefined. Pass the result of createSecret(), or omit the option to let anyone join.`,
    );
  }
  const expected = 'secret must be 32 random bytes as createSecret() makes them';
  if (typeof secret !== 'string') throw new TypeError(`${expected}, got ${formatValue(secret)}`);
  if (secret.length !== SECRET_LENGTH || !/^[\w-]+$/.test(secret))
    throw new RangeError(`${expected}, got another text of ${secret.length} characters`);
  if (!isRandom(secret)) throw new RangeError(`${expected}, got a text that can be guessed`);
}

/** Of all texts that `createSecret()` makes, fewer than one in 10^9 fail this. */
function isRandom(secret: string): boolean {
  return /[a-z]/.test(secret) && /[A-Z]/.test(secret) && new Set(secret).size >= MIN_SIGNS;
}

const SECRET_LENGTH = 43;
/** 43 random letters out of 64 hold 31 different ones on average. */
const MIN_SIGNS = 16;
