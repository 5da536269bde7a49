import { redactUrls } from '../../base/redact.ts';
import type { Ending } from './link.ts';

/** What a socket is opened with. Both can hold a token, and runtimes quote both in their errors. */
export interface DialTarget {
  readonly url: string;
  readonly protocols?: readonly string[];
}

/** Why a dial has failed, or a link was lost. */
interface DialFailure {
  /** The same for two failures with one cause, even if they name different IP addresses. */
  readonly id: string;
  /** The close code, and the reason or the runtime's error. It is safe to log. */
  readonly text: string;
}

export function describeFailure({ code, reason, error }: Ending, target: DialTarget): DialFailure {
  // Node tries every address of a name, and then fails with an AggregateError that has no message.
  const { errors } = Object(error);
  const causes = (Array.isArray(errors) ? errors : [error]).map(describeError);

  const detail = redact(reason || causes.map(({ text }) => text).join(', '), target);
  const ids = new Set(causes.map(({ id }) => id));
  return { id: [code, ...ids].join(), text: detail ? `${code}, ${detail}` : `${code}` };
}

/** Names a URL in a message, without the parts that can hold a token. */
export function nameOfUrl(url: string): string {
  const { origin, pathname } = new URL(url);
  return pathname === '/' ? origin : origin + pathname;
}

/** Browsers provide no error, and Node's own WebSocket provides one that may have no message. */
function describeError(error: unknown): DialFailure {
  const { code, message = typeof error === 'string' ? error : '' } = Object(error);
  const text = String(message);
  // The code of a DOMException is a number, which is the same for every cause.
  if (typeof code !== 'string') return { id: text, text };
  return { id: code, text: text.includes(code) ? text : `${code}: ${text}` };
}

function redact(text: string, { url, protocols = [] }: DialTarget): string {
  // `redactUrls()` alone would stop at a space in the URL, as in `?auth=Bearer abc`.
  const { href, hash } = new URL(url);
  let redacted = href.startsWith(url) ? text : text.replaceAll(url, () => href);

  // The errors for a fragment and for an invalid subprotocol quote them without the URL.
  for (const secret of [hash.slice(1), ...protocols]) {
    redacted = redacted.replaceAll(`'${secret}'`, "'...'");
  }
  return redactUrls(redacted).trim();
}
