import * as decoding from 'lib0/decoding';
import type { Awareness } from 'y-protocols/awareness';
import * as Y from 'yjs';
import { covers, type Edits, editsIn, union } from '../../base/edits.ts';
import type { Version } from '../store.ts';
import { type Adapter, type AdapterListener, STEP_1, STEP_2 } from './adapters.ts';
import type { Failure } from './backlog.ts';

interface ConnectionOptions {
  readonly doc: Y.Doc;
  open(listener: AdapterListener): Adapter;
  unconfirmed(): Edits[];
  /** The listed version, unless the document has it. */
  wantedVersion(): Version | undefined;
  onDownloaded(version: Version): void;
  onLive(): void;
  after(ms: number, act: () => void): void;
  onChange(): void;
}

/** A sync request that the server has yet to answer. */
interface Question {
  /** The overdue edits that it asks about. */
  readonly edits: Edits[];
  /** The version that was listed before it, which the answer therefore includes. */
  readonly version: Version | undefined;
}

/** What is true only until the provider's socket closes. */
interface Exchange {
  /** Everything that the server has shown that it has. */
  receipt: Edits;
  /** Whether the server has asked for the edits that it lacks, which it does after the login. */
  hasAsked: boolean;
  hasAnswered: boolean;
  question: Question | undefined;
  isCheckDue: boolean;
  /** Edits that an answer has lacked, and how many answers in a row have. */
  missed: { readonly edits: Edits[]; count: number };
}

/**
 * One provider. An edit counts as confirmed only when the server has sent it back. y-websocket has
 * no acknowledgments, and those of Hocuspocus do not say what they acknowledge, but both servers
 * echo each edit. Any other server is asked for it after a second.
 */
export class Connection {
  failure: Failure | undefined;
  readonly #options: ConnectionOptions;
  readonly #adapter: Adapter;
  #exchange: Exchange;
  #isFailureReported = false;
  #isClosed = false;

  constructor(options: ConnectionOptions) {
    this.#options = options;
    this.#exchange = this.#newExchange();
    this.#adapter = options.open({
      onSync: (decoder) => this.#onSync(decoder),
      onClose: (code) => this.#onClose(code),
      onFailure: (failure) => this.#fail(failure),
    });
  }

  /** Asks the server for whatever is still uncertain. Returns a failure, the first time only. */
  review(): Failure | undefined {
    const exchange = this.#exchange;
    const edits = this.#options.unconfirmed();
    const { missed } = exchange;
    const isDropping = missed.count >= MAX_MISSES && !this.#hasAll(missed.edits);
    const isRejecting = isDropping || this.#adapter.isReadOnly();
    if (this.isSynced && edits.length > 0 && isRejecting) this.failure ??= 'read-only';

    if (this.isSynced && !exchange.question) {
      if (this.#options.wantedVersion() !== undefined) this.#ask([]);
      else if (edits.length > 0 && !this.failure) this.#checkSoon(edits);
    }

    if (this.#isFailureReported || !this.failure) return undefined;
    this.#isFailureReported = true;
    return this.failure;
  }

  close(): void {
    this.#isClosed = true;
    this.#adapter.destroy();
  }

  get receipt(): Edits {
    return this.#exchange.receipt;
  }

  get awareness(): Awareness | null {
    return this.#adapter.provider.awareness;
  }

  get hasSocket(): boolean {
    return this.#adapter.isOpen();
  }

  /** Whether the server has accepted the login, on a socket that is still open. */
  get isLive(): boolean {
    return this.#exchange.hasAsked && this.#adapter.isOpen();
  }

  get isSynced(): boolean {
    return this.isLive && this.#exchange.hasAnswered;
  }

  /**
   * A provider does not send an update whose origin is itself. Until the server asks, that leaves
   * edits to the handshake. Hocuspocus would otherwise queue them, and send them a second time, to
   * a server that may have refused the login.
   */
  get originOfEdits(): unknown {
    return this.isLive ? null : this.#adapter.provider;
  }

  /** The provider's own request is the first question. */
  #newExchange(): Exchange {
    const question = { edits: [], version: this.#options.wantedVersion() };
    const state = { hasAsked: false, hasAnswered: false, isCheckDue: false };
    return { receipt: Y.emptySnapshot, question, missed: { edits: [], count: 0 }, ...state };
  }

  #onSync(decoder: decoding.Decoder): void {
    if (this.#isClosed) return;
    const exchange = this.#exchange;
    const step = decoding.readVarUint(decoder);
    const body = decoding.readVarUint8Array(decoder);

    if (step === STEP_1) {
      const insertions = Y.createSnapshot(Y.createDeleteSet(), Y.decodeStateVector(body));
      exchange.receipt = union(exchange.receipt, insertions);
      if (!exchange.hasAsked) this.#options.onLive();
      exchange.hasAsked = true;
    } else {
      // The first answer can have edits that the server holds behind a gap, which this would hide.
      const { ds, sv } = editsIn(body);
      const isFirstAnswer = step === STEP_2 && !exchange.hasAnswered;
      exchange.receipt = union(exchange.receipt, { ds, sv: isFirstAnswer ? new Map() : sv });
    }

    if (step === STEP_2) this.#onAnswer();
    this.#options.onChange();
  }

  #onAnswer(): void {
    const exchange = this.#exchange;
    const { question } = exchange;
    exchange.hasAnswered = true;
    exchange.question = undefined;
    if (!question) return;

    if (this.#hasAll(exchange.missed.edits)) exchange.missed = { edits: question.edits, count: 0 };
    if (!this.#hasAll(question.edits)) exchange.missed.count += 1;
    if (question.version !== undefined) this.#options.onDownloaded(question.version);
  }

  #onClose(code: number | undefined): void {
    if (this.#isClosed) return;

    // Left to itself, a provider would send the same oversized message again every second.
    const isTooBig = code === MESSAGE_TOO_BIG && this.#options.unconfirmed().length > 0;
    const isForbidden = code !== undefined && code >= 4400 && code < 4500 && code !== TIMED_OUT;
    if (isTooBig || isForbidden) this.#fail('refused');

    this.#exchange = this.#newExchange();
    this.#options.onChange();
  }

  #fail(failure: Failure): void {
    if (this.#isClosed) return;
    this.failure = failure;
    this.#options.onChange();
  }

  #checkSoon(edits: Edits[]): void {
    const exchange = this.#exchange;
    if (exchange.isCheckDue) return;
    exchange.isCheckDue = true;

    this.#options.after(CHECK_MS, () => {
      exchange.isCheckDue = false;
      if (this.#isClosed || exchange !== this.#exchange || exchange.question) return;
      if (this.#hasAll(edits) || !this.isLive) this.#options.onChange();
      else this.#ask(edits);
    });
  }

  /** Asks for the end of each unconfirmed insertion. The answer also lists every deletion. */
  #ask(overdue: Edits[]): void {
    const edits = this.#options.unconfirmed();
    this.#exchange.question = { edits: overdue, version: this.#options.wantedVersion() };

    const clocks = Y.decodeStateVector(Y.encodeStateVector(this.#options.doc));
    for (const [client, end] of edits.flatMap(({ sv }) => [...sv])) {
      clocks.set(client, Math.min(end - 1, clocks.get(client) ?? 0));
    }
    this.#adapter.requestSync(Y.encodeStateVector(clocks));
  }

  #hasAll(edits: Edits[]): boolean {
    return edits.every((each) => covers(this.#exchange.receipt, each));
  }
}

const CHECK_MS = 1000;
/** A server may apply an edit late, but one that keeps lacking it has dropped it. */
const MAX_MISSES = 3;

// Close codes.
const MESSAGE_TOO_BIG = 1009;
const TIMED_OUT = 4408;
