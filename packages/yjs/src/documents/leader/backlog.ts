import { MAX_TURNS, SWEEP_MS } from '../limits.ts';
import type { Version } from '../store.ts';
import type { DocumentRefusal } from '../types.ts';
import { Backoff } from './backoff.ts';
import { type Cut, Transfers } from './transfers.ts';

/**
 * - `denied`, `read-only` and `too-large`: see {@link DocumentRefusal}.
 * - `closed`: the server has closed the document without a verdict, as it does when it shuts down.
 * - `error`: something has failed on this device.
 * - `cut`: the socket has closed in the middle of a transfer, which may have been too large.
 */
export type Failure =
  | (ServerWords & { readonly type: DocumentRefusal['kind'] | 'closed' | 'error' })
  | ({ readonly type: 'cut' } & Cut);

/** What the server has said as it refused or closed a document. */
interface ServerWords {
  readonly reason?: string | undefined;
  readonly closeCode?: number | undefined;
}

/** The documents that have work to do, in the order of their turns, and their backoffs. */
export class Backlog {
  readonly uploads = new Set<string>();
  readonly downloads = new Map<string, Version>();
  /**
   * The documents of which the server has lost something, until it takes or rejects that. If this
   * were stored as an edit, a reader could never upload it, and so never log out.
   */
  readonly lost = new Set<string>();
  readonly transfers: Transfers;
  readonly #backoffs = new Map<string, Backoff>();
  /** How each document's last attempt has failed, until one succeeds. */
  readonly #verdicts = new Map<string, DocumentRefusal | 'closed'>();
  #stallCount = 0;
  /**
   * After an expired login, every document is refused in turn, so these slow the whole queue down.
   * Retries have their own, or a few deleted documents would keep delaying new edits.
   */
  #pauses = newPauses();
  readonly #wakeAfter: (ms: number) => void;

  constructor(wakeAfter: (ms: number) => void) {
    this.#wakeAfter = wakeAfter;
    this.transfers = new Transfers(wakeAfter);
  }

  /** Replaces the downloads. Those that remain keep their places. */
  setDownloads(outdated: ReadonlyMap<string, Version>): void {
    for (const name of this.downloads.keys()) if (!outdated.has(name)) this.downloads.delete(name);
    for (const [name, version] of outdated) this.downloads.set(name, version);
  }

  onFailure(name: string, failure: Failure): void {
    if (failure.type === 'cut') {
      this.transfers.onCut(name, failure);
      return;
    }

    this.#wakeAfter(this.#pauseOf(name).onFailure());
    const backoff = this.#backoffs.get(name) ?? new Backoff(RETRY_MS, MAX_RETRY_MS);
    this.#backoffs.set(name, backoff);
    this.#wakeAfter(backoff.onFailure());

    if (failure.type === 'error') return;
    const isFirstClose = failure.type === 'closed' && !this.#verdicts.has(name);
    const kind = failure.type === 'closed' ? 'denied' : failure.type;
    const reason = failure.reason?.slice(0, MAX_REASON_LENGTH) ?? '';
    const refusal = { kind, reason, closeCode: failure.closeCode };
    this.#verdicts.set(name, isFirstClose ? 'closed' : refusal);
    if (!isFirstClose) this.lost.delete(name);
  }

  /** The backoff stays, because a server can accept a document and then close it, over and over. */
  onAccepted(name: string): void {
    // The login may work again, so the other refused documents need not wait long.
    if (this.#verdicts.delete(name)) this.#pauses = newPauses();
  }

  onTurnFinished(): void {
    this.#pauses.first = newPauses().first;
  }

  /** Moves a document to the back of its queue. */
  onStalled(name: string): void {
    this.#stallCount += 1;
    this.transfers.postpone(name);
    const version = this.downloads.get(name);
    if (this.uploads.delete(name)) this.uploads.add(name);
    if (version !== undefined && this.downloads.delete(name)) this.downloads.set(name, version);
  }

  /** Retries soon, but not at once, because an app may reopen a document whenever it is refused. */
  hurry(name?: string): void {
    const backoffs = name === undefined ? this.#backoffs.values() : [this.#backoffs.get(name)];
    for (const backoff of backoffs) backoff?.shorten();
    if (name !== undefined) this.transfers.hurry(name);
    if (this.#backoffs.size > 0) this.#wakeAfter(RETRY_MS);
  }

  forgive(): void {
    this.#stallCount = 0;
    this.#backoffs.clear();
    this.transfers.forgive();
    this.#pauses = newPauses();
  }

  delete(name: string): void {
    const queues = [this.uploads, this.downloads, this.lost, this.transfers];
    for (const each of [...queues, this.#backoffs, this.#verdicts]) each.delete(name);
  }

  /** The large transfers that may have a turn now. */
  dueTransfers(others: readonly string[]): string[] {
    const isWanted = (name: string): boolean => this.has(name) || others.includes(name);
    return this.transfers.large.filter((name) => isWanted(name) && this.#isDue(name));
  }

  /** The other documents that may have a turn now. Uploads come first, and downloads last. */
  *due(others: readonly string[]): Generator<string> {
    for (const names of [this.uploads, others, this.downloads.keys()]) {
      for (const name of names) {
        if (!this.transfers.isLarge(name) && this.#isDue(name)) yield name;
      }
    }
  }

  has(name: string): boolean {
    return this.uploads.has(name) || this.downloads.has(name);
  }

  isResting(name: string): boolean {
    return this.#backoffs.get(name)?.isWaiting || this.transfers.isResting(name);
  }

  isRefused(name: string): boolean {
    return typeof this.#verdicts.get(name) === 'object';
  }

  /** How long the server has to answer. A slow one gets longer, or no turn would ever finish. */
  get turnMs(): number {
    const rounds = Math.floor(this.#stallCount / MAX_TURNS);
    return Math.min(SWEEP_MS * 2 ** rounds, MAX_RETRY_MS);
  }

  get refusals(): [name: string, refusal: DocumentRefusal][] {
    return [...this.#verdicts].flatMap(([name, each]) => (each === 'closed' ? [] : [[name, each]]));
  }

  #isDue(name: string): boolean {
    return !this.isResting(name) && !this.#pauseOf(name).isWaiting;
  }

  #pauseOf(name: string): Backoff {
    return this.#backoffs.has(name) ? this.#pauses.retry : this.#pauses.first;
  }
}

const newPauses = () => ({
  first: new Backoff(PAUSE_MS, MAX_PAUSE_MS),
  retry: new Backoff(PAUSE_MS, MAX_PAUSE_MS),
});

const MAX_REASON_LENGTH = 200;
const RETRY_MS = 1000;
const MAX_RETRY_MS = 60_000;
const PAUSE_MS = 10;
const MAX_PAUSE_MS = 10 * RETRY_MS;
