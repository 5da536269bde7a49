import { Backoff } from '@doyen/core/transport';
import type { ConnectionFault } from '../common/fault.ts';
import type { Endpoint } from './endpoint.ts';

/** How far a connection attempt got: awaiting credentials, opening the socket, open, or exchanging sync messages. */
export type Stage = 'params' | 'handshake' | 'open' | 'syncing';

/** Paces one term's connection attempts, and reports each kind of failure once per outage (Y12, Y13, Y19). */
export class Retries {
  readonly #endpoint: Endpoint;
  readonly #url: string;
  readonly #onFault: (fault: ConnectionFault) => void;
  readonly #reported = new Set<ConnectionFault['code']>();
  // No jitter: the first schedule matches y-websocket's, and Y12 specifies the second.
  readonly #dropBackoff = new Backoff({ baseMs: 200, maxMs: MAX_RECONNECT_MS, random: () => 1 });
  readonly #authBackoff = new Backoff({ baseMs: 500, maxMs: REFUSED_RETRY_MS, random: () => 1 });
  readonly #uploadBackoff = new Backoff({ baseMs: 200, maxMs: REFUSED_RETRY_MS, random: () => 1 });
  #failures = 0;
  /** Connections in a row that closed during a sync, with no confirmation from the server in between. */
  #interruptions = 0;

  constructor(endpoint: Endpoint, onFault: (fault: ConnectionFault) => void) {
    // The URL may contain credentials, which must not reach logs.
    const { origin, pathname } = new URL(endpoint.url);
    this.#endpoint = endpoint;
    this.#url = origin + pathname;
    this.#onFault = onFault;
  }

  /**
   * Whether the next attempt needs a socket of its own. A message that is too large closes a shared one
   * for every document, and only trying them separately shows whose it was.
   */
  get isSuspect(): boolean {
    return this.#interruptions >= QUIET_INTERRUPTIONS;
  }

  /** Ends the outage. This says nothing about uploads, which a server may refuse after every download. */
  onDownloaded({ isUploadFailing }: { readonly isUploadFailing: boolean }): void {
    this.#failures = 0;
    this.#dropBackoff.reset();
    this.#authBackoff.reset();
    // If an outage has displaced `upload-failed` as the current fault, it must be reported again too.
    for (const code of this.#reported) {
      if (code !== 'upload-failed' || !isUploadFailing) this.#reported.delete(code);
    }
  }

  /** The server has confirmed that it has the document. */
  onUploaded(): void {
    this.#interruptions = 0;
    this.#uploadBackoff.reset();
    this.#reported.delete('upload-failed');
  }

  /** Allows each fault to be reported again, so that the caller of `reconnect()` learns the outcome. */
  rearm(): void {
    this.#reported.clear();
  }

  /** Records a socket that closed without a final close code, and returns the delay before the next attempt. */
  dropped(stage: Stage, closeCode: number): number {
    if (stage === 'syncing') return this.#interrupted(closeCode);
    this.#failures += 1;
    if (this.#failures > QUIET_FAILURES) this.reportStuck(stage);
    return this.#dropBackoff.nextDelayMs();
  }

  /** Records rejected credentials, and returns the delay before trying fresh ones. */
  rejected(): number {
    return this.#authBackoff.nextDelayMs();
  }

  /** Records an exception from `params()`, `token()` or the `WebSocket` constructor, and returns the delay. */
  threw(cause: unknown): number {
    const message = `Connecting to ${this.#url} failed in ${this.#endpoint.option}() or the WebSocket constructor. See the cause on the leader.`;
    this.#report({ code: 'refused', message, closeCode: 0, cause });
    return MAX_RECONNECT_MS;
  }

  /** Reports that attempts do not get past `stage`. */
  reportStuck(stage: Stage): void {
    if (stage === 'syncing') return;
    const code = stage === 'open' ? 'sync-failed' : 'connect-failed';
    const problem = problems(this.#endpoint)[stage];
    this.#report({ code, message: `Connecting to ${this.#url} failed: ${problem}` });
  }

  #interrupted(closeCode: number): number {
    const isRepeated = this.isSuspect;
    this.#interruptions += 1;
    if (!isRepeated) return this.#uploadBackoff.nextDelayMs();
    const isTooLarge = closeCode === MESSAGE_TOO_BIG;
    const advice = isTooLarge
      ? 'The changes are larger than it accepts. Raise its message size limit.'
      : 'Check its log, and the message size limits of the server and any proxy.';
    const message = `The connection to ${this.#url} keeps closing with ${closeCode} before the server has confirmed the document. ${advice}`;
    this.#report({ code: 'upload-failed', message, closeCode });
    return isTooLarge ? REFUSED_RETRY_MS : this.#uploadBackoff.nextDelayMs();
  }

  #report(fault: ConnectionFault): void {
    if (this.#reported.has(fault.code)) return;
    this.#reported.add(fault.code);
    this.#onFault(fault);
  }
}

function problems({ option, protocol }: Endpoint) {
  return {
    params: `${option}() has not settled. Give the work that it awaits a timeout.`,
    // Browsers do not expose the HTTP status of a failed handshake.
    handshake: `the server is unreachable or rejected the WebSocket handshake. Check the url, and the credentials in ${option}.`,
    open: `the socket opened, but the server did not start syncing. Check that it accepts your ${option} and speaks the ${protocol} protocol: doyenProvider() is for y-websocket, and hocuspocusProvider() for Hocuspocus.`,
  };
}

/** The delay after a final close code, in case the reason has gone away. */
export const REFUSED_RETRY_MS = 30_000;
/** Matches y-websocket's default. */
const MAX_RECONNECT_MS = 2500;
/** These take 3 s, so a quick server restart is not a fault. */
const QUIET_FAILURES = 4;
/** The first may be any dropped connection, and the second the fault of another document on the socket. */
const QUIET_INTERRUPTIONS = 2;
const MESSAGE_TOO_BIG = 1009;
