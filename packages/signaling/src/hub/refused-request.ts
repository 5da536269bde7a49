import { addressKey } from '@doyen/core/internal/network';
import { LogEvent } from './log-event.ts';

/** A request that was refused before it reached its room. */
export interface RefusedRequest {
  readonly roomId: string;
  readonly address: string;
  readonly origin: string | undefined;
}

/** Describes the refusal for the `log` hook (S29d). There is a `code` only if a socket opened. */
export function refusalEvent(
  why: { readonly reason: string; readonly code?: number },
  { roomId, address, origin }: RefusedRequest,
): LogEvent {
  const detail = DETAILS[why.reason];
  const fields = {
    ...why,
    ...(origin && { origin: printable(origin) }),
    ...(detail && { detail }),
  };
  return new LogEvent({ type: 'refused', ...fields }, { roomId, address: addressKey(address) });
}

/** Anyone can forge the header, to fill the log or to send control codes to a terminal. */
const printable = (origin: string): string =>
  origin.slice(0, MAX_ORIGIN_LENGTH).replace(/[^ -~]/g, '?');

const MAX_ORIGIN_LENGTH = 128;

/** A page sees only that its socket has failed, so the log has to explain a proxy's mistakes. */
const DETAILS: Readonly<Record<string, string>> = {
  'no upgrade': 'make your proxy use HTTP/1.1, and pass on the Upgrade and Connection headers',
  'no such room':
    "check the page's signaling URL, and that your proxy passes the path on unchanged",
};
