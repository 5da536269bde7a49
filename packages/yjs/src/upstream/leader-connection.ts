import type { DoyenError, Term } from '@doyen/core';
import { FencedError } from '@doyen/core/fence';
import { Alarm } from '@doyen/core/internal';
import type { Awareness } from 'y-protocols/awareness';
import type * as Y from 'yjs';
import type { ConnectionFault, ProviderFault, ProviderFaultCode } from '../common/fault.ts';
import { CLOSE, decodeRefusal, PARAMS, type Refusal } from '../common/gate-protocol.ts';
import type { ProviderOptions } from '../common/options.ts';
import type { ServerState } from '../common/status.ts';
import type { Attempt, Endpoint } from './endpoint.ts';
import { redact } from './redact.ts';
import { REFUSED_RETRY_MS, Retries, type Stage } from './retries.ts';
import { Uplink, type UplinkListener } from './uplink.ts';

export interface LeaderConnectionListener<ChangeCounts>
  extends Omit<UplinkListener<ChangeCounts>, 'closed' | 'malformed'> {
  /** Whether the cluster has no other member. */
  isLastMember(): boolean;
  fault(fault: ProviderFault): void;
}

interface Target extends Pick<ProviderOptions, 'room' | 'fallback'> {
  readonly endpoint: Endpoint;
}

/** Keeps a server connection open while this node is the leader, and only then (Y1). */
export class LeaderConnection<ChangeCounts> {
  readonly #target: Target;
  readonly #content: { readonly doc: Y.Doc; readonly awareness: Awareness };
  readonly #listener: LeaderConnectionListener<ChangeCounts>;
  #uplink: Uplink<ChangeCounts> | null = null;
  #attempt: Attempt | null = null;
  #isRefused = false;
  #failure: ServerState['failure'];
  #faultCount = 0;
  /** The latest term in which a connection has synced. */
  #syncedTerm: Term | undefined;
  /** Ends the current attempt, or the delay after it. */
  #interrupt: AbortController | null = null;

  constructor(parts: {
    readonly target: Target;
    readonly content: { readonly doc: Y.Doc; readonly awareness: Awareness };
    readonly listener: LeaderConnectionListener<ChangeCounts>;
  }) {
    this.#target = parts.target;
    this.#content = parts.content;
    this.#listener = parts.listener;
  }

  /**
   * Connects and reconnects until the term ends. Pass this to `lead()`.
   *
   * @throws FencedError if the gate has admitted a newer leader that this node cannot reach.
   */
  async run(term: Term): Promise<void> {
    const retries = new Retries(this.#target.endpoint, (fault) => this.#fail(fault));
    const interrupt = (): void => this.#interrupt?.abort();
    term.signal.addEventListener('abort', interrupt, { once: true });
    let isGuest = false;
    try {
      while (!term.signal.aborted) {
        this.#interrupt = new AbortController();
        const { signal } = this.#interrupt;
        const earliestRetry = performance.now() + MIN_RETRY_MS;
        const ending = await this.#connect({ term, signal, isGuest, retries });
        if (term.signal.aborted) return;
        this.#isRefused = ending.type === 'threw' || isFinal(ending.code);
        this.#listener.changed();
        if (ending.type === 'closed' && ending.refusal) {
          isGuest = await this.#recover(term, ending.refusal);
        } else if (!signal.aborted) await sleep(this.#handleEnding(ending, retries), signal);
        if (signal.aborted) {
          // Without a pause, a fault listener that calls reconnect() would flood the server.
          await sleep(Math.max(0, earliestRetry - performance.now()), term.signal);
          retries.rearm();
        }
        this.#isRefused = false;
      }
    } finally {
      this.#isRefused = false;
      this.#failure = undefined;
    }
  }

  /** Starts a new attempt without waiting for the current one or the backoff, unless connected (Y15). */
  reconnect(): void {
    if (this.server.status !== 'connected') this.#interrupt?.abort();
  }

  get server(): ServerState {
    const status = this.#isRefused ? 'disconnected' : 'connecting';
    const state = this.#uplink?.server ?? { status, isSynced: false };
    const failure = this.#failure && { failure: this.#failure };
    if (state.status !== 'connected') return { ...state, ...failure };
    const isReadOnly = this.#attempt?.isReadOnly?.() ?? false;
    return { ...state, isReadOnly, ...(this.#isUploadFailing && failure) };
  }

  /** Whether a transaction applied what the server sent. */
  isOrigin(origin: unknown): boolean {
    return this.#uplink !== null && origin === this.#uplink.origin;
  }

  unconfirmed(what: { readonly isInDocument: boolean }): void {
    this.#uplink?.unconfirmed(what);
  }

  /** Sends these members' awareness states to the server. */
  upload(clients: readonly number[]): void {
    this.#uplink?.upload(clients);
  }

  /** Tells the server that these clients are gone. */
  forget(clients: readonly number[]): void {
    this.#uplink?.forget(clients);
  }

  /** Every attempt connects and downloads before it fails, so neither shows that the problem is over. */
  get #isUploadFailing(): boolean {
    return this.#failure?.fault.code === 'upload-failed';
  }

  /** Makes one connection attempt with fresh credentials. Resolves when it ends or is interrupted. */
  async #connect(context: AttemptContext): Promise<Ending> {
    const { signal, retries } = context;
    const watchdog = new Alarm(
      () => retries.reportStuck(this.#uplink?.stage ?? 'params'),
      STUCK_MS,
    );
    try {
      const attempt = this.#target.endpoint.prepare({ isAlone: retries.isSuspect });
      this.#attempt = await unlessAborted(attempt, signal);
      if (!this.#attempt || signal.aborted) return INTERRUPTED;
      return await this.#runUplink(this.#attempt, context);
    } catch (cause) {
      return { type: 'threw', cause };
    } finally {
      watchdog.cancel();
    }
  }

  #runUplink(
    attempt: Attempt,
    { term, signal, isGuest, retries }: AttemptContext,
  ): Promise<Ending> {
    const { endpoint, room } = this.#target;
    const params = { ...attempt.params, ...gateParams(term, isGuest) };
    const secrets = Object.values(attempt.params);
    return new Promise((resolve) => {
      const end = (ending: Ending): void => {
        signal.removeEventListener('abort', abort);
        this.#uplink = null;
        const isLeaving = ending === INTERRUPTED && isLeave(term.signal.reason);
        const isLast = isLeaving && this.#listener.isLastMember();
        uplink.close({ isLeaving, isLast });
        resolve(ending);
      };
      // Close synchronously: the page may be unloading, and two leaders' sockets must not overlap.
      const abort = (): void => end(INTERRUPTED);
      const uplink: Uplink<ChangeCounts> = new Uplink<ChangeCounts>(
        { ...this.#content, url: endpoint.url, room, WebSocket: attempt.WebSocket, params },
        {
          ...this.#listener,
          changed: () => {
            if (uplink.server.isSynced) {
              // A server that grants only read access never confirms an edit.
              const isReadOnly = attempt.isReadOnly?.();
              if (isReadOnly) retries.onUploaded();
              if (isReadOnly || !this.#isUploadFailing) this.#failure = undefined;
              retries.onDownloaded({ isUploadFailing: this.#isUploadFailing });
            }
            this.#listener.changed();
          },
          synced: () => {
            // Only after a failover (Y3e). On a reconnect, other clients may have lost their connections too. They
            // return with unchanged clocks, so removing them would hide them until they renew, 15 s later (Y3b).
            if (this.#syncedTerm !== term) uplink.removeUnlisted();
            this.#syncedTerm = term;
            this.#listener.synced();
          },
          confirmed: (changeCounts) => {
            retries.onUploaded();
            if (this.#isUploadFailing) {
              this.#failure = undefined;
              this.#listener.changed();
            }
            this.#listener.confirmed(changeCounts);
          },
          closed: ({ code, reason }) => {
            const refusal = code === CLOSE.fenced ? decodeRefusal(reason) : undefined;
            const { stage } = uplink;
            end({ type: 'closed', code, reason: redact(reason, secrets), stage, refusal });
          },
          malformed: (cause) =>
            this.#fault('malformed', 'Received a malformed message from the server.', { cause }),
        },
      );
      this.#uplink = uplink;
      signal.addEventListener('abort', abort, { once: true });
      try {
        uplink.open();
      } catch (cause) {
        end({ type: 'threw', cause: withoutSecrets(cause, secrets) });
      }
    });
  }

  /** Reports the ending if necessary, and returns the delay before the next attempt. */
  #handleEnding(ending: Ending, retries: Retries): number {
    if (ending.type === 'threw') return retries.threw(ending.cause);
    const { code, reason, stage } = ending;
    if (!isFinal(code)) return retries.dropped(stage, code);
    const { option, canRefresh } = this.#target.endpoint;
    const message = `The server closed the connection with ${code} ${JSON.stringify(reason)}. Check the credentials in ${option} and the server log, then call reconnect().`;
    this.#fail({ code: 'refused', message, closeCode: code });
    return canRefresh && AUTH_CODES.includes(code) ? retries.rejected() : REFUSED_RETRY_MS;
  }

  /** Waits out a refusal by the gate, and returns whether to reconnect as a guest (Y7). */
  async #recover({ token, signal }: Term, refusal: Refusal): Promise<boolean> {
    const { highestEpoch, verdict, isHeld, forgetMs } = refusal;
    const error = new FencedError(token, { verdict, highestEpoch });
    this.#fault('fenced', error.message, { highestEpoch, closeCode: CLOSE.fenced, cause: error });
    if (!isHeld && forgetMs !== undefined) {
      await sleep(Math.min(forgetMs, REFUSED_RETRY_MS), signal);
      return false;
    }
    // The newer leader's announcement may just be delayed. If it arrives, it ends this term.
    await sleep(FENCED_GRACE_MS, signal);
    if (signal.aborted || this.#target.fallback) return true;
    throw error;
  }

  /** Emits the fault here, and adds it to `server` for the other members to emit (Y14). */
  #fail(fault: ConnectionFault): void {
    this.#faultCount += 1;
    this.#failure = { serial: this.#faultCount, fault };
    this.#listener.changed();
    this.#listener.fault(fault);
  }

  #fault(
    code: ProviderFaultCode,
    message: string,
    more: Partial<Omit<ProviderFault, 'code' | 'message'>>,
  ): void {
    this.#listener.fault({ code, message, ...more });
  }
}

interface AttemptContext {
  readonly term: Term;
  /** Aborts when the term ends, or on `reconnect()`. */
  readonly signal: AbortSignal;
  readonly isGuest: boolean;
  readonly retries: Retries;
}

/** How a connection attempt ended. */
type Ending =
  | {
      readonly type: 'closed';
      readonly code: number;
      readonly reason: string;
      readonly stage: Stage;
      readonly refusal?: Refusal | undefined;
    }
  | { readonly type: 'threw'; readonly cause: unknown };

/** By y-websocket's convention, these close codes mean that repeating the request is pointless. */
function isFinal(code: number): boolean {
  return code >= 4400 && code < 4500;
}

/** Awaits `promise`, but returns `null` once `signal` aborts so that the next term is not delayed. */
async function unlessAborted<T>(promise: Promise<T>, signal: AbortSignal): Promise<T | null> {
  let abort: () => void = () => undefined;
  const aborted = new Promise<null>((resolve) => {
    abort = () => resolve(null);
    signal.addEventListener('abort', abort, { once: true });
    if (signal.aborted) abort();
  });
  try {
    return await Promise.race([promise, aborted]);
  } finally {
    signal.removeEventListener('abort', abort);
  }
}

/** A `WebSocket` constructor's error may quote the URL, which holds the credentials (Y16). */
function withoutSecrets(cause: unknown, secrets: readonly string[]): unknown {
  const text = String(cause);
  const redacted = redact(text, secrets);
  return redacted === text ? cause : new Error(redacted);
}

/** Whether the term ended because the node left or the provider disconnected. */
function isLeave(reason: unknown): boolean {
  return ((reason ?? {}) as Partial<DoyenError>).code === 'left';
}

function gateParams({ token }: Term, isGuest: boolean): Record<string, string> {
  return {
    [PARAMS.cluster]: token.cluster,
    [PARAMS.epoch]: String(token.epoch),
    [PARAMS.holder]: token.holder,
    ...(isGuest && { [PARAMS.guest]: '1' }),
  };
}

/** Resolves after `ms` even in a hidden page (Y1a), or as soon as `signal` aborts. */
function sleep(ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      timer.cancel();
      signal.removeEventListener('abort', done);
      resolve();
    };
    const timer = new Alarm(done, ms);
    signal.addEventListener('abort', done, { once: true });
    if (signal.aborted) done();
  });
}

const INTERRUPTED: Ending = { type: 'closed', code: 0, reason: '', stage: 'params' };
/** A newer leader that is still unknown after this long is assumed to be unreachable. */
const FENCED_GRACE_MS = 5_000;
/** Close codes that mirror HTTP 401 and 403. A fresh token may fix them. */
const AUTH_CODES = [4401, CLOSE.unauthorized];
/** The shortest time between the start of an attempt and one that `reconnect()` asks for. */
const MIN_RETRY_MS = 500;
/** An attempt that has not started syncing after this long is reported, but continues. */
const STUCK_MS = 10_000;
