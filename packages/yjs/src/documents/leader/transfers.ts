import { SWEEP_MS } from '../limits.ts';
import { Backoff } from './backoff.ts';

/** A socket has closed while a document's message was on its way. */
export interface Cut {
  /** Whether no other document was using the socket. */
  readonly wasAlone: boolean;
  /** How long the message had been on its way. */
  readonly waitedMs: number;
}

interface Transfer {
  /** False while the document is only suspected of having broken a shared socket. */
  isLarge: boolean;
  /** Whether it has been cut on a socket of its own. */
  wasCut?: boolean;
  rest?: Backoff;
  hasTimedOut?: boolean;
}

/**
 * The documents that need a socket of their own until they have synced. Messages wait in line on a
 * socket, and one that is too slow or too large makes it close.
 */
export class Transfers {
  readonly #transfers = new Map<string, Transfer>();
  readonly #wakeAfter: (ms: number) => void;

  constructor(wakeAfter: (ms: number) => void) {
    this.#wakeAfter = wakeAfter;
  }

  setLarge(name: string): void {
    if (!this.isLarge(name)) this.#transfers.set(name, { isLarge: true });
  }

  /** The first cut may be an outage, or the fault of other transfers, so no rest follows it. */
  onCut(name: string, { wasAlone, waitedMs }: Cut): void {
    this.postpone(name);
    const transfer = this.#transfers.get(name);
    if (!transfer?.wasCut) {
      this.#transfers.set(name, { isLarge: wasAlone, wasCut: wasAlone });
      return;
    }

    // With the usual backoff, a hopeless transfer would fill the link for most of the time.
    transfer.rest ??= new Backoff(Math.max(waitedMs, MIN_REST_MS), MAX_REST_MS);
    transfer.hasTimedOut = waitedMs > SWEEP_MS;
    this.#wakeAfter(transfer.rest.onFailure());
  }

  /** Moves a document to the back of the queue. */
  postpone(name: string): void {
    const transfer = this.#transfers.get(name);
    if (transfer && this.#transfers.delete(name)) this.#transfers.set(name, transfer);
  }

  hurry(name: string): void {
    this.#transfers.get(name)?.rest?.shorten();
  }

  forgive(): void {
    for (const transfer of this.#transfers.values()) delete transfer.rest;
  }

  delete(name: string): void {
    this.#transfers.delete(name);
  }

  has(name: string): boolean {
    return this.#transfers.has(name);
  }

  isLarge(name: string): boolean {
    return this.#transfers.get(name)?.isLarge ?? false;
  }

  isResting(name: string): boolean {
    return this.#transfers.get(name)?.rest?.isWaiting ?? false;
  }

  /** In the order of their turns. */
  get large(): string[] {
    return [...this.#transfers].flatMap(([name, { isLarge }]) => (isLarge ? name : []));
  }

  get timedOut(): string[] {
    return [...this.#transfers].flatMap(([name, { hasTimedOut }]) => (hasTimedOut ? name : []));
  }
}

const MIN_REST_MS = 1000;
const MAX_REST_MS = 30 * 60_000;
