import type { DoyenError, DoyenNode, Term } from '@doyen/core';
import { FencedError } from '@doyen/core/fence';
import { formatValue } from '@doyen/core/internal';
import type { Awareness } from 'y-protocols/awareness';
import type * as Y from 'yjs';
import type { ProviderFault, ProviderFaultCode } from '../common/fault.ts';
import { CLOSE, decodeRefusal, PARAMS, type Refusal } from '../common/gate-protocol.ts';
import { isParams, type ProviderOptions } from '../common/options.ts';
import type { ServerState } from '../common/status.ts';
import { REFUSED_RETRY_MS, Retries, type Stage } from './retries.ts';
import { Uplink, type UplinkListener } from './uplink.ts';

export interface LeaderConnectionListener<ChangeCounts>
  extends Omit<UplinkListener<ChangeCounts>, 'closed' | 'malformed'> {
  fault(fault: ProviderFault): void;
}

/** Keeps a server connection open while this node is the leader, and only then (Y1). */
export class LeaderConnection<ChangeCounts> {
  readonly #node: DoyenNode;
  readonly #target: ProviderOptions & { readonly url: string };
  readonly #content: { readonly doc: Y.Doc; readonly awareness: Awareness };
  readonly #listener: LeaderConnectionListener<ChangeCounts>;
  #uplink: Uplink<ChangeCounts> | null = null;
  #isRefused = false;

  constructor(parts: {
    readonly target: ProviderOptions & { readonly url: string };
    readonly content: { readonly doc: Y.Doc; readonly awareness: Awareness };
    readonly listener: LeaderConnectionListener<ChangeCounts>;
  }) {
    this.#node = parts.target.node;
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
    const retries = new Retries(this.#target.url, this.#listener.fault);
    let isGuest = false;
    while (!term.signal.aborted) {
      const ending = await this.#connect(term, isGuest, retries);
      if (term.signal.aborted) return;
      this.#isRefused = ending.type === 'threw' || isFinal(ending.code);
      this.#listener.changed();
      try {
        const isFenced = ending.type === 'closed' && ending.code === CLOSE.fenced;
        const refusal = isFenced ? decodeRefusal(ending.reason) : undefined;
        if (refusal) isGuest = await this.#recover(term, refusal);
        else await sleep(this.#handleEnding(ending, retries), term.signal);
      } finally {
        this.#isRefused = false;
      }
    }
  }

  get server(): ServerState {
    const status = this.#isRefused ? 'disconnected' : 'connecting';
    return this.#uplink?.server ?? { status, isSynced: false };
  }

  /** Whether a transaction applied what the server sent. */
  isOrigin(origin: unknown): boolean {
    return this.#uplink !== null && origin === this.#uplink.origin;
  }

  unconfirmed(what: { readonly isInDocument: boolean }): void {
    this.#uplink?.unconfirmed(what);
  }

  /** Tells the server that these clients are gone. */
  forget(clients: readonly number[]): void {
    this.#uplink?.forget(clients);
  }

  /** Makes one connection attempt with fresh params. Resolves when the connection or the term ends. */
  async #connect(term: Term, isGuest: boolean, retries: Retries): Promise<Ending> {
    const watchdog = setTimeout(
      () => retries.reportStuck(this.#uplink?.stage ?? 'params'),
      STUCK_MS,
    );
    const { params = {} } = this.#target;
    try {
      const own =
        typeof params === 'function' ? await unlessAborted(params(), term.signal) : params;
      if (!isParams(own))
        throw new TypeError(
          `doyenProvider(): params() must return an object of strings, got ${formatValue(own)}`,
        );
      if (term.signal.aborted) return TERM_ENDED;
      return await this.#runUplink(term, { ...own, ...gateParams(term, isGuest) }, retries);
    } catch (cause) {
      return { type: 'threw', cause };
    } finally {
      clearTimeout(watchdog);
    }
  }

  #runUplink(
    term: Term,
    params: Readonly<Record<string, string>>,
    retries: Retries,
  ): Promise<Ending> {
    const { url, room, WebSocket = globalThis.WebSocket } = this.#target;
    const { signal } = term;
    return new Promise((resolve) => {
      const end = (ending: Ending): void => {
        signal.removeEventListener('abort', abort);
        this.#uplink = null;
        const isLeaving = ending === TERM_ENDED && isLeave(signal.reason);
        const isLast = isLeaving && this.#node.members.length === 1;
        uplink.close({ isLeaving, isLast });
        resolve(ending);
      };
      // Close synchronously: the page may be unloading, and two leaders' sockets must not overlap.
      const abort = (): void => end(TERM_ENDED);
      const uplink: Uplink<ChangeCounts> = new Uplink<ChangeCounts>(
        { ...this.#content, url, room, WebSocket, params },
        {
          ...this.#listener,
          changed: () => {
            if (uplink.server.isSynced) retries.reset();
            this.#listener.changed();
          },
          closed: (closing) => end({ type: 'closed', ...closing, stage: uplink.stage }),
          malformed: (cause) =>
            this.#fault('malformed', 'Received a malformed message from the server.', { cause }),
        },
      );
      this.#uplink = uplink;
      signal.addEventListener('abort', abort, { once: true });
      try {
        uplink.open();
      } catch (cause) {
        end({ type: 'threw', cause });
      }
    });
  }

  /** Reports the ending if necessary, and returns the delay before the next attempt. */
  #handleEnding(ending: Ending, retries: Retries): number {
    if (ending.type === 'threw') return retries.threw(ending.cause);
    const { code, reason, stage } = ending;
    if (!isFinal(code)) return retries.dropped(stage);
    const message = `The server closed the connection with ${code} ${JSON.stringify(reason)}. Check the credentials in params and the server log.`;
    this.#fault('refused', message, { closeCode: code });
    const canRefresh = AUTH_CODES.includes(code) && typeof this.#target.params === 'function';
    return canRefresh ? retries.rejected() : REFUSED_RETRY_MS;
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

  #fault(
    code: ProviderFaultCode,
    message: string,
    more: Partial<Omit<ProviderFault, 'code' | 'message'>>,
  ): void {
    this.#listener.fault({ code, message, ...more });
  }
}

/** How a connection attempt ended. */
type Ending =
  | {
      readonly type: 'closed';
      readonly code: number;
      readonly reason: string;
      readonly stage: Stage;
    }
  | { readonly type: 'threw'; readonly cause: unknown };

/** By y-websocket's convention, these close codes mean that repeating the request is pointless. */
function isFinal(code: number): boolean {
  return code >= 4400 && code < 4500;
}

/** Awaits `promise`, but returns `{}` once `signal` aborts so that the next term is not delayed. */
async function unlessAborted<T>(promise: T | Promise<T>, signal: AbortSignal): Promise<T | object> {
  let abort: () => void = () => undefined;
  const aborted = new Promise<object>((resolve) => {
    abort = () => resolve({});
    signal.addEventListener('abort', abort, { once: true });
    if (signal.aborted) abort();
  });
  try {
    return await Promise.race([promise, aborted]);
  } finally {
    signal.removeEventListener('abort', abort);
  }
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

/** Resolves after `ms`, or as soon as `signal` aborts. */
function sleep(ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      clearTimeout(timer);
      signal.removeEventListener('abort', done);
      resolve();
    };
    const timer = setTimeout(done, ms);
    signal.addEventListener('abort', done, { once: true });
    if (signal.aborted) done();
  });
}

const TERM_ENDED: Ending = { type: 'closed', code: 0, reason: '', stage: 'params' };
/** A newer leader that is still unknown after this long is assumed to be unreachable. */
const FENCED_GRACE_MS = 5_000;
/** Close codes that mirror HTTP 401 and 403. A fresh token may fix them. */
const AUTH_CODES = [4401, CLOSE.unauthorized];
/** An attempt that has not started syncing after this long is reported, but continues. */
const STUCK_MS = 10_000;
