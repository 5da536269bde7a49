import * as Y from 'yjs';
import type { Edits } from '../../base/edits.ts';
import type { Version } from '../store.ts';
import { type Adapter, STEP_1, STEP_2 } from './adapters.ts';
import { Receipt } from './receipt.ts';

export interface ExchangeOptions {
  readonly doc: Y.Doc;
  /** The listed version, unless the document has it. */
  wantedVersion(): Version | undefined;
  onDownloaded(version: Version): void;
  onLive(): void;
  /** A server that has loaded the document has nothing of it. */
  onEmpty(): void;
  after(ms: number, act: () => void): void;
  onChange(): void;
}

/** A sync request that the server has yet to answer. */
interface Question {
  /** The overdue edits that it asks about. */
  readonly edits: readonly Edits[];
  /** The version that was listed before it, which the answer therefore includes. */
  readonly version: Version | undefined;
  /**
   * - `download`: the answer may be the whole document.
   * - `echo`: it asks for nothing, and only waits for the echoes that are on their way.
   * - `check`: it asks for what follows the receipt.
   */
  readonly kind: 'download' | 'echo' | 'check';
}

/**
 * One document's sync on one socket. y-websocket has no acknowledgments, and those of Hocuspocus do
 * not say what they acknowledge, but both servers echo each edit. Any other server is asked for it.
 */
export class Exchange {
  readonly receipt = new Receipt();
  /** Whether the server has asked for the edits that it lacks, which it does after the login. */
  hasAsked = false;
  hasAnswered = false;
  /** Set from an empty first answer until content arrives, or `LOAD_MS` have passed. */
  isLoading = false;
  /** Since when no sync message has arrived, if the next one may be large. */
  waitingSince: number | undefined;
  readonly #options: ExchangeOptions;
  /** What this device had at the handshake, until the server has shown all of it. */
  #held: Edits | undefined;
  /** The version that the server has sent, until it is recorded. */
  #version: Version | undefined;
  #question: Question | undefined;
  /** Edits that an answer has lacked, and how many answers in a row have. */
  #missed: { readonly edits: readonly Edits[]; count: number } = { edits: [], count: 0 };
  #isCheckDue = false;
  #hasEnded = false;

  /** The provider's own request is the first question. */
  constructor(options: ExchangeOptions) {
    this.#options = options;
    this.#question = { edits: [], version: options.wantedVersion(), kind: 'download' };
  }

  /** @throws Error if the message is malformed. */
  onSync(step: number, body: Uint8Array, adapter: Adapter): void {
    if (step === STEP_1) this.receipt.addStateVector(body);
    else this.receipt.addUpdate(body);
    this.waitingSince = undefined;

    if (step === STEP_1 && !this.hasAsked) {
      this.#held = Y.snapshot(this.#options.doc);
      this.#options.onLive();
      this.hasAsked = true;
    }
    if (this.#held && this.receipt.has(this.#held)) this.#held = undefined;
    if (step === STEP_2) this.#onAnswer(adapter);
  }

  /**
   * Records the version, and asks for whatever is still uncertain.
   *
   * @param edits - The unconfirmed edits, or `null` if the server rejects them.
   */
  followUp(edits: readonly Edits[] | null, adapter: Adapter): void {
    const { wantedVersion, onDownloaded } = this.#options;

    // Nothing connects again for a recorded version, so the server must first have all it can take.
    if (this.#version !== undefined && (!this.#held || !edits)) {
      onDownloaded(this.#version);
      this.#version = undefined;
    }
    if (this.#question) return;

    const owed = edits && this.#held && !this.isLoading ? [...edits, this.#held] : edits;
    if (wantedVersion() !== undefined && !this.#held && !this.isLoading) {
      this.#ask(this.receipt.isEmpty ? 'download' : 'echo', [], adapter);
    } else if (owed && owed.length > 0) {
      this.#checkSoon(owed, adapter);
    }
  }

  end(): void {
    this.#hasEnded = true;
  }

  /** Whether the server has yet to show something that this device had at the handshake. */
  get isOwed(): boolean {
    return this.#held !== undefined;
  }

  get isDownloading(): boolean {
    return this.hasAsked && this.#question?.kind === 'download';
  }

  /** A server may apply an edit late, but one that keeps lacking it has dropped it. */
  get isDropping(): boolean {
    if (this.#missed.count < MAX_MISSES || this.receipt.has(...this.#missed.edits)) return false;
    // No server can show an edit that builds on a lost one, which the document lacks too (Y71c).
    return !this.receipt.has(Y.snapshot(this.#options.doc));
  }

  #onAnswer(adapter: Adapter): void {
    if (!this.hasAnswered && this.receipt.isEmpty) {
      if (adapter.answersEarly) this.#awaitLoad(adapter);
      else this.#options.onEmpty();
    }
    this.hasAnswered = true;

    const question = this.#question;
    this.#question = undefined;
    if (!question) return;
    if (!this.isLoading) this.#version = question.version;

    const isMissing = !this.receipt.has(...question.edits);
    if (isMissing && question.kind === 'echo') {
      this.#ask('check', question.edits, adapter);
    } else if (isMissing) {
      if (this.receipt.has(...this.#missed.edits)) this.#missed = { ...question, count: 0 };
      this.#missed.count += 1;
    }
  }

  /** If the socket closed before the load, the server could store the document without it. */
  #awaitLoad(adapter: Adapter): void {
    this.isLoading = true;
    this.#after(LOAD_MS, () => {
      // On a slow link, the content may be on its way, and this answer comes after it.
      const isUncertain = this.isLoading && this.receipt.isEmpty;
      if (isUncertain && !this.#question) this.#ask('download', [], adapter);
      this.isLoading = false;
    });
  }

  #checkSoon(edits: readonly Edits[], adapter: Adapter): void {
    if (this.#isCheckDue) return;
    this.#isCheckDue = true;

    this.#after(CHECK_MS, () => {
      this.#isCheckDue = false;
      // A slow upload would otherwise come back twice, as an echo and in the answer.
      if (!this.#question && !this.receipt.has(...edits)) this.#ask('echo', edits, adapter);
    });
  }

  #ask(kind: Question['kind'], edits: readonly Edits[], adapter: Adapter): void {
    if (!adapter.isOpen()) return;
    const { doc, wantedVersion } = this.#options;
    this.#question = { kind, edits, version: wantedVersion() };
    adapter.requestSync(kind === 'check' ? this.receipt.stateVector : Y.encodeStateVector(doc));
  }

  #after(ms: number, act: () => void): void {
    this.#options.after(ms, () => {
      if (this.#hasEnded) return;
      act();
      this.#options.onChange();
    });
  }
}

/** An edit that has not come back after this long is overdue. */
export const CHECK_MS = 1000;
const MAX_MISSES = 3;
/** y-websocket's server does not wait for its store, and never says when it has loaded. */
const LOAD_MS = 10_000;
