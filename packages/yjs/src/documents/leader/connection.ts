import type { Awareness } from 'y-protocols/awareness';
import * as Y from 'yjs';
import type { Edits } from '../../base/edits.ts';
import { LARGE_BYTES, SWEEP_MS } from '../limits.ts';
import { type Adapter, type AdapterListener, STEP_1 } from './adapters.ts';
import type { Failure } from './backlog.ts';
import { CHECK_MS, Exchange, type ExchangeOptions } from './exchange.ts';
import type { Lease } from './providers.ts';
import type { Receipt } from './receipt.ts';

interface ConnectionOptions extends ExchangeOptions {
  open(listener: AdapterListener): Lease;
  unconfirmed(): Edits[];
  /** Whether the document is known to have a large transfer to make. */
  isTransferLarge(): boolean;
  /** Whether it would be one if the server lacked the whole document. */
  isDocumentLarge(): boolean;
  /** Closes this connection, before its handshake blocks a shared socket. */
  beforeLargeUpload(): void;
}

/** One provider, across its sockets. It finds out how an attempt has failed. */
export class Connection {
  failure: Failure | undefined;
  readonly #options: ConnectionOptions;
  readonly #lease: Lease;
  readonly #adapter: Adapter;
  #exchange: Exchange;
  #isFailureReported = false;
  #isClosed = false;

  constructor(options: ConnectionOptions) {
    this.#options = options;
    this.#exchange = new Exchange(options);
    this.#lease = options.open({
      onSync: (step, body) => this.#onSync(step, body),
      onClose: (code, reason) => this.#onClose(code, reason),
      onFailure: (type, reason) => this.#fail({ type, reason }),
    });
    this.#adapter = this.#lease.adapter;
  }

  /** Asks the server for whatever is still uncertain. Returns a failure, the first time only. */
  review(): Failure | undefined {
    const exchange = this.#exchange;
    const edits = this.#options.unconfirmed();

    if (this.isLive && exchange.hasAnswered) {
      const isReadOnly = edits.length > 0 && this.#adapter.isReadOnly();
      if (isReadOnly || exchange.isDropping) this.failure ??= { type: 'read-only' };
      if (!this.failure) exchange.followUp(edits, this.#adapter);
      else if (this.failure.type === 'read-only') exchange.followUp(null, this.#adapter);
    }

    if (this.#isTransferring) exchange.waitingSince ??= performance.now();
    else exchange.waitingSince = undefined;

    // Both providers drop a socket that brings no whole message for 30 s. A small edit gets no
    // longer than that, or a dead socket would hold it up.
    const delaysNothing = this.isAlone && (edits.length === 0 || this.#options.isTransferLarge());
    const mayWait = this.#isTransferring && delaysNothing && this.#waitedMs < TRANSFER_MS;
    if (mayWait) this.#adapter.restartTimeout();

    if (this.#isFailureReported || !this.failure) return undefined;
    this.#isFailureReported = true;
    return this.failure;
  }

  /** The server has sent something that this device lacked, so it has loaded the document. */
  onNews(): void {
    this.#exchange.isLoading = false;
  }

  close(): void {
    // Closing its socket is the only way to cancel a download, or one that a login will bring.
    const isLoggingIn = this.isAlone && this.hasSocket && !this.isLive;
    const isBusy = !this.#adapter.hasOwnSocket && (isLoggingIn || this.#isTransferring);

    this.#isClosed = true;
    this.#exchange.end();
    // A socket keeps the cookie that it was opened with, so a retry needs a new one.
    this.#lease.release({ isReusable: !isBusy && !this.failure });
  }

  get receipt(): Receipt {
    return this.#exchange.receipt;
  }

  get awareness(): Awareness | null {
    return this.#adapter.provider.awareness;
  }

  get hasSocket(): boolean {
    return this.#adapter.isOpen();
  }

  get isAlone(): boolean {
    return this.#lease.isAlone;
  }

  get isDisplaced(): boolean {
    return this.#lease.isDisplaced();
  }

  /** Whether it is in the middle of a transfer that takes its time. */
  get isSlow(): boolean {
    return this.#waitedMs > CHECK_MS;
  }

  /** Whether the server has accepted the login, on a socket that is still open. */
  get isLive(): boolean {
    return this.#exchange.hasAsked && this.#adapter.isOpen();
  }

  /** Whether the server may still be loading the document. */
  get isLoading(): boolean {
    return this.#exchange.isLoading;
  }

  /** Whether the server lacks something that this device had, and may take it. */
  get isLacking(): boolean {
    const { isOwed, hasAnswered, isLoading } = this.#exchange;
    return isOwed && hasAnswered && !isLoading && !this.#adapter.isReadOnly();
  }

  /** Whether the server has sent its document, and has shown all that this device had. */
  get isSynced(): boolean {
    const { hasAnswered, isOwed, isLoading, isDownloading } = this.#exchange;
    const isBlank = this.#options.doc.store.clients.size === 0 && (isLoading || isDownloading);
    return this.isLive && hasAnswered && !isOwed && !isBlank;
  }

  /**
   * A provider does not send an update whose origin is itself. Until the server asks, that leaves
   * edits to the handshake. Hocuspocus would otherwise queue them, and send them a second time, to
   * a server that may have refused the login.
   */
  get originOfEdits(): unknown {
    return this.isLive ? null : this.#adapter.provider;
  }

  /** Whether the next sync message may be a large one, or the echo of one. */
  get #isTransferring(): boolean {
    const { hasAsked, isDownloading, isOwed } = this.#exchange;
    const { isTransferLarge, isDocumentLarge } = this.#options;
    return hasAsked && (isDownloading || isTransferLarge() || (isOwed && isDocumentLarge()));
  }

  get #waitedMs(): number {
    const now = performance.now();
    return now - (this.#exchange.waitingSince ?? now);
  }

  #onSync(step: number, body: Uint8Array): void {
    if (this.#isClosed) return;
    const { doc, isDocumentLarge, beforeLargeUpload, onChange } = this.#options;
    this.#exchange.onSync(step, body, this.#adapter);
    onChange();

    // The server may have lost more than the ledger knows. Hocuspocus replies after this returns.
    const mayBlock = step === STEP_1 && !this.isAlone && this.#exchange.isOwed && isDocumentLarge();
    if (mayBlock && Y.encodeStateAsUpdate(doc, body).length > LARGE_BYTES) beforeLargeUpload();
  }

  #onClose(code: number | undefined, reason: string | undefined): void {
    if (this.#isClosed) return;
    const { unconfirmed, isTransferLarge } = this.#options;
    // The device may have been asleep.
    const waitedMs = Math.min(this.#waitedMs, TRANSFER_MS);

    // Left to itself, a provider would send the same message again every second. On a shared
    // socket, it may have been another document's.
    const isSending =
      this.#exchange.isOwed || (this.#exchange.hasAsked && unconfirmed().length > 0);
    const isTooBig = code === MESSAGE_TOO_BIG && isSending;
    const isCut = this.#isTransferring && (isTransferLarge() || waitedMs > SWEEP_MS);
    const isForbidden = code !== undefined && code >= 4400 && code < 4500 && code !== TIMED_OUT;
    const words = { reason, closeCode: code };
    if (isForbidden) this.#fail({ type: 'denied', ...words });
    else if (isTooBig && this.isAlone) this.#fail({ type: 'too-large', ...words });
    else if (isTooBig || isCut) this.#fail({ type: 'cut', wasAlone: this.isAlone, waitedMs });

    this.#exchange.end();
    this.#exchange = new Exchange(this.#options);
    this.#options.onChange();
  }

  #fail(failure: Failure): void {
    if (this.#isClosed) return;
    this.failure = failure;
    this.#options.onChange();
  }
}

/** Both servers give up on a message sooner, unless they are configured otherwise. */
const TRANSFER_MS = 120_000;

// Close codes.
const MESSAGE_TOO_BIG = 1009;
const TIMED_OUT = 4408;
