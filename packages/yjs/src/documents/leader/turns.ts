import { MAX_TURNS } from '../limits.ts';
import type { Backlog } from './backlog.ts';

/** Each kind has its own turns, so that slow work holds up no other kind. */
type Kind = 'upload' | 'download' | 'large';

interface Candidate {
  readonly name: string;
  readonly hasWork: boolean;
  readonly isLive: boolean;
  readonly isSlow: boolean;
}

interface Turn {
  /** When it gives way to a waiting document, unless the server has answered by then. */
  readonly until: number;
  readonly kind: Kind;
}

/** Decides which of the documents without a seat may connect. */
export class Turns {
  readonly #turns = new Map<string, Turn>();
  readonly #backlog: Backlog;
  readonly #find: (name: string) => Candidate | undefined;

  /** @param find - Returns a document if it is in memory. */
  constructor(backlog: Backlog, find: (name: string) => Candidate | undefined) {
    this.#backlog = backlog;
    this.#find = find;
  }

  /** Ends a document's turn once it no longer needs that. */
  review({ name, hasWork, isLive }: Candidate, { isSeated }: { readonly isSeated: boolean }): void {
    const isLarge = this.kindOf(name) === 'large';
    const turn = this.#turns.get(name);
    if (turn && isLarge !== (turn.kind === 'large')) this.#turns.delete(name);

    if (isSeated || !hasWork || this.#backlog.isResting(name)) {
      if (this.#turns.delete(name) && !hasWork) this.#backlog.onTurnFinished();
    } else if (isLive && !isLarge && !this.#turns.has(name)) {
      // The document has just been closed, and its last edits are on their way.
      this.#start(name);
    }
  }

  /** @param unseated - The open documents that have no seat. */
  fill(seated: ReadonlySet<string>, unseated: readonly string[]): void {
    const backlog = this.#backlog;
    const isWaiting = (name: string): boolean =>
      !this.#turns.has(name) && !seated.has(name) && (this.#find(name)?.hasWork ?? true);

    // Large transfers that shared the link could all time out, where each alone would not.
    for (const name of backlog.dueTransfers(unseated)) {
      if (isWaiting(name) && !this.#tryToStart(name, 1)) break;
    }

    for (const name of backlog.due(unseated)) {
      if (!isWaiting(name)) continue;

      if (this.kindOf(name) === 'upload') {
        // Offline, downloads would go first when the server is back.
        const idle = this.#holders('download').filter((each) => !this.#isLive(each));
        for (const each of idle) this.delete(each);
      } else if (this.#holders('upload').some((each) => !this.#isOverdue(each))) {
        return;
      }
      if (!this.#tryToStart(name, MAX_TURNS + this.#extraTurnsFor(name))) return;
    }
  }

  delete(name: string): void {
    this.#turns.delete(name);
  }

  has(name: string): boolean {
    return this.#turns.has(name);
  }

  kindOf(name: string): Kind {
    if (this.#backlog.transfers.isLarge(name)) return 'large';
    return this.#backlog.uploads.has(name) ? 'upload' : 'download';
  }

  get names(): string[] {
    return [...this.#turns.keys()];
  }

  /** A small upload can bring a large download, for which the next one must not wait. */
  #extraTurnsFor(name: string): number {
    if (this.kindOf(name) !== 'upload') return 0;
    const slow = this.#holders('upload').filter((each) => this.#find(each)?.isSlow);
    return Math.min(slow.length, MAX_TURNS);
  }

  /** At the limit, this takes an overdue turn that the server has not answered. */
  #tryToStart(name: string, limit: number): boolean {
    const rivals = this.#holders(this.kindOf(name));
    if (rivals.length >= limit) {
      const stalled = rivals.find((each) => this.#isOverdue(each) && !this.#isLive(each));
      if (stalled === undefined) return false;
      this.#backlog.onStalled(stalled);
      this.delete(stalled);
    }

    this.#start(name);
    return true;
  }

  #start(name: string): void {
    const until = performance.now() + this.#backlog.turnMs;
    this.#turns.set(name, { until, kind: this.kindOf(name) });
  }

  /** A download that finds something to upload stays one, or it could take every upload's turn. */
  #holders(kind: Kind): string[] {
    const holders = [...this.#turns].filter(
      ([name, turn]) => (turn.kind === 'upload' ? this.kindOf(name) : turn.kind) === kind,
    );
    return holders.map(([name]) => name);
  }

  #isOverdue(name: string): boolean {
    return performance.now() > (this.#turns.get(name)?.until ?? 0);
  }

  #isLive(name: string): boolean {
    return this.#find(name)?.isLive ?? false;
  }
}
