import {
  abortable,
  DoyenError,
  describeThrown,
  redactUrls,
  SYSTEM_CLOCK,
  setDeadline,
} from '@doyen/core/internal';
import * as Y from 'yjs';
import type { Edits } from '../base/edits.ts';
import { type Body, decodeBody, encodeBody, REPLY, REQUEST } from './body.ts';

export interface Endpoint {
  readonly url: string;
  readonly fetch?: (url: string, init: RequestInit) => Promise<Response>;
}

export interface Reply {
  /** What the page's document lacked. */
  readonly update: Uint8Array;
  /** Everything that the server has stored. */
  readonly receipt: Edits;
}

export interface PostOptions {
  /** Whether a timer has started the request, after a failure. */
  readonly isRetry?: boolean;
}

/** Sends one request. @throws {@link DoyenError} for any failure. */
export async function post(
  { url, fetch: send = fetch }: Endpoint,
  request: Body,
  { isRetry }: PostOptions,
): Promise<Reply> {
  const body = encodeBody(REQUEST, request);
  const isSmall = body.length < MAX_KEEPALIVE_BYTES;
  const controller = new AbortController();
  const { signal } = controller;
  const giveUpAfter = (ms: number) => setDeadline(() => controller.abort(), ms, SYSTEM_CLOCK);

  let cancelDeadline = giveUpAfter(isSmall ? LOST_MS : TRANSFER_MS);
  let response: Response | undefined;
  try {
    const headers = { 'content-type': 'application/octet-stream' };
    // A hidden page may be closing, and only a keepalive request outlives it. All of a page's
    // keepalive requests share 64 KiB, so a retry could keep failing on that, or take the share of
    // the save at closing.
    const keepalive = isSmall && !isRetry && Boolean(globalThis.document?.hidden);
    const sending = send(url, { method: 'POST', headers, body, signal, keepalive });
    // The application's function may wait for a token, and ignore the signal meanwhile.
    response = await abortable(Promise.resolve(sending), signal);
    if (!response.ok && keepalive) drain(response);
    if (!response.ok) throw response;

    cancelDeadline();
    cancelDeadline = giveUpAfter(TRANSFER_MS);
    return readReply(await abortable(response.arrayBuffer(), signal));
  } catch (cause) {
    throw signal.aborted ? timeoutError() : explain(response, cause);
  } finally {
    cancelDeadline();
  }
}

/** Whether the server has said no, rather than failed. */
export function isRefusal(error: DoyenError | undefined): boolean {
  return Object.values(REFUSALS).some((code) => code === error?.code);
}

/** Returns how long the response behind an error has asked to wait, or 0 (RFC 9110, 10.2.3). */
export function retryAfterMs(error: DoyenError | undefined): number {
  const header = (name: string): string => Object(error?.cause).headers?.get?.(name) ?? '';
  const value = header('retry-after');
  if (/^\d+$/.test(value)) return Number(value) * 1000;

  // The device's clock may be wrong, so a date is compared with the server's own.
  return Date.parse(value) - (Date.parse(header('date')) || Date.now()) || 0;
}

export function timeoutError(): DoyenError {
  return new DoyenError('timeout', 'autosave(): the endpoint has not answered within 10 s.');
}

/**
 * Chromium counts a keepalive request against the page's 64 KiB until its reply has been read. This
 * reads a copy, because the application gets the response as its error's `cause`.
 */
function drain(response: Response): void {
  if (response.bodyUsed) return;
  // The status is reported either way, and a body that fails has ended too.
  void Promise.allSettled([response.clone().arrayBuffer()]);
}

function readReply(bytes: ArrayBuffer): Reply {
  const { stateVector, update } = decodeBody(REPLY, bytes);
  // An update lists all of its document's deletions, and not only the new ones.
  const receipt = Y.createSnapshot(Y.decodeUpdate(update).ds, Y.decodeStateVector(stateVector));
  return { update, receipt };
}

function explain(response: Response | undefined, cause: unknown): DoyenError {
  let problem = `cannot be reached: ${redactUrls(describeThrown(cause))}`;
  if (response?.ok) {
    // A login page has status 200 too.
    const type = response.headers.get('content-type') ?? 'without a type';
    problem = `answered ${response.status} ${type}, but not with the reply from mergeSave().`;
  } else if (response?.status === 413) {
    problem =
      'answered 413: the document or its unsaved edits are too large. Delete some content to save again.';
  } else if (response) {
    problem = `answered ${response.status}.`;
  }

  const code = REFUSALS[response?.status ?? 0] ?? 'save-failed';
  return new DoyenError(code, `autosave(): the endpoint ${problem}`, { cause });
}

const REFUSALS: Readonly<Record<number, DoyenError['code']>> = {
  401: 'access-denied',
  403: 'access-denied',
  404: 'not-found',
  410: 'not-found',
  413: 'too-large',
};

/** A small request that is unanswered for this long is taken for lost, and sent again. */
const LOST_MS = 30_000;
/** A large upload or download is waited for, because starting it again would only slow it down. */
const TRANSFER_MS = 120_000;
/** Browsers reject a larger request that is to outlive its page. */
const MAX_KEEPALIVE_BYTES = 65_536;
