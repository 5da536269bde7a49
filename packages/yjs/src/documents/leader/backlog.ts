import { MAX_TURNS, SWEEP_MS } from '../limits.ts';
import type { Version } from '../store.ts';

/**
 * - `refused`: the server has rejected the document.
 * - `read-only`: it sends the document, but rejects its edits.
 * - `closed`: it has closed the document without a verdict, as it also does when it shuts down.
 * - `error`: something has failed on this device.
 */
export type Failure = 'refused' | 'read-only' | 'closed' | 'error';

/** The documents that have work to do, in the order of their turns, and their backoffs. */
export class Backlog {
  readonly uploads = new Set<string>();
  readonly downloads = new Map<string, Version>();
  readonly #backoffs = new Map<string, Backoff>();
  /** How each document's last attempt has failed, until one succeeds. */
  readonly #verdicts = new Map<string, 'refused' | 'closed'>();
  #stallCount = 0;
  /**
   * After an expired login, every document is refused in turn, so these slow the whole queue down.
   * Retries have their own, or a few deleted documents would keep delaying new edits.
   */
  #pauses = newPauses();
  readonly #wakeAfter: (ms: number) => void;

  constructor(wakeAfter: (ms: number) => void) {
    this.#wakeAfter = wakeAfter;
  }

  /** Replaces the downloads. Those that remain keep their places. */
  setDownloads(outdated: ReadonlyMap<string, Version>): void {
    for (const name of this.downloads.keys()) if (!outdated.has(name)) this.downloads.delete(name);
    for (const [name, version] of outdated) this.downloads.set(name, version);
  }

  onFailure(name: string, failure: Failure): void {
    this.#wakeAfter(this.#pauseOf(name).onFailure());
    const backoff = this.#backoffs.get(name) ?? new Backoff(RETRY_MS, MAX_RETRY_MS);
    this.#backoffs.set(name, backoff);
    this.#wakeAfter(backoff.onFailure());

    if (failure === 'error') return;
    const isFirstClose = failure === 'closed' && !this.#verdicts.has(name);
    this.#verdicts.set(name, isFirstClose ? 'closed' : 'refused');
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
    const version = this.downloads.get(name);
    if (this.uploads.delete(name)) this.uploads.add(name);
    if (version !== undefined && this.downloads.delete(name)) this.downloads.set(name, version);
  }

  /** Retries soon, but not at once, because an app may reopen a document whenever it is refused. */
  hurry(name?: string): void {
    const backoffs = name === undefined ? this.#backoffs.values() : [this.#backoffs.get(name)];
    for (const backoff of backoffs) backoff?.shorten();
    if (this.#backoffs.size > 0) this.#wakeAfter(RETRY_MS);
  }

  forgive(): void {
    this.#stallCount = 0;
    this.#backoffs.clear();
    this.#pauses = newPauses();
  }

  delete(name: string): void {
    const all = [this.uploads, this.downloads, this.#backoffs, this.#verdicts];
    for (const each of all) each.delete(name);
  }

  /** The documents that may have a turn now. Uploads come first, and downloads last. */
  *due(others: readonly string[]): Generator<string> {
    for (const names of [this.uploads, others, this.downloads.keys()]) {
      for (const name of names) {
        if (!this.isResting(name) && !this.#pauseOf(name).isWaiting) yield name;
      }
    }
  }

  has(name: string): boolean {
    return this.uploads.has(name) || this.downloads.has(name);
  }

  isResting(name: string): boolean {
    return this.#backoffs.get(name)?.isWaiting ?? false;
  }

  isRefused(name: string): boolean {
    return this.#verdicts.get(name) === 'refused';
  }

  /** How long the server has to answer. A slow one gets longer, or no turn would ever finish. */
  get turnMs(): number {
    const rounds = Math.floor(this.#stallCount / MAX_TURNS);
    return Math.min(SWEEP_MS * 2 ** rounds, MAX_RETRY_MS);
  }

  get refused(): string[] {
    return [...this.#verdicts.keys()].filter((name) => this.isRefused(name));
  }

  #pauseOf(name: string): Backoff {
    return this.#backoffs.has(name) ? this.#pauses.retry : this.#pauses.first;
  }
}

/** An exponential backoff with jitter. It starts over after a long time without failures. */
class Backoff {
  readonly #firstMs: number;
  readonly #maxMs: number;
  #delayMs = 0;
  #failedAt = -Infinity;
  #until = -Infinity;

  constructor(firstMs: number, maxMs: number) {
    this.#firstMs = firstMs;
    this.#maxMs = maxMs;
  }

  /** Returns how long to sleep, which is a little longer than the wait, as a timer can be early. */
  onFailure(): number {
    const now = performance.now();
    const isRecent = now - this.#failedAt < 10 * this.#maxMs;
    this.#delayMs = isRecent ? Math.min(this.#delayMs * 2, this.#maxMs) : this.#firstMs;

    const waitMs = this.#delayMs * (1 - Math.random() / 4);
    this.#failedAt = now;
    this.#until = now + waitMs;
    return waitMs + 2;
  }

  shorten(): void {
    this.#until = Math.min(this.#until, this.#failedAt + this.#firstMs - 2);
  }

  get isWaiting(): boolean {
    return performance.now() < this.#until;
  }
}

const newPauses = () => ({
  first: new Backoff(PAUSE_MS, MAX_PAUSE_MS),
  retry: new Backoff(PAUSE_MS, MAX_PAUSE_MS),
});

const RETRY_MS = 1000;
const MAX_RETRY_MS = 60_000;
const PAUSE_MS = 10;
const MAX_PAUSE_MS = 10 * RETRY_MS;
