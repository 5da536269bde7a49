/**
 * Removes credentials from text that a server or the platform wrote (Y16). Fragments count too,
 * because a close reason holds only 123 bytes and would cut a long token short.
 */
export function redact(text: string, secrets: Iterable<string>): string {
  const quoted = text.slice(0, MAX_QUOTED_LENGTH);
  const characters = quoted.split('');
  for (const secret of [...secrets].flatMap((plain) => [plain, asInUrl(plain)])) {
    const width = Math.min(secret.length, FRAGMENT_LENGTH);
    for (let at = 0; at < quoted.length && at + width <= text.length; at += 1) {
      if (secret.includes(text.slice(at, at + width))) characters.fill('*', at, at + width);
    }
  }
  return characters.join('').replace(/\*{3,}/g, '***');
}

function asInUrl(secret: string): string {
  // A lone surrogate would make the encoder throw.
  return encodeURIComponent(secret.replace(/\p{Cs}/gu, ''));
}

/** Shorter matches are likely to be coincidences, and reveal little. */
const FRAGMENT_LENGTH = 8;
/** The quote is repeated in every summary during an outage. */
const MAX_QUOTED_LENGTH = 256;
