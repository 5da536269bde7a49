import type { DoyenNode } from '@doyen/core';
import { covers, type Edits } from '../base/edits.ts';

/** One opening of a document, which has been closed, and is waiting to be saved. */
export interface Visit {
  /** Equal for the visits to one stored document. */
  readonly address: string;
  /** Everything that the document held when it was closed. */
  readonly edits: Edits;
  /** Whether it has no edits but those that came from a local copy or from other people. */
  isReadOnly(): boolean;
  /** Ends its retries, and removes it from its backlog. */
  stop(): void;
}

/**
 * Closed documents that are still trying to save, and whose retries slow down together (Y58).
 *
 * A backlog belongs to a node. Only the visits that outlive their node share one for the whole
 * page, which an application that joins a cluster for each document relies on.
 */
export class Backlog {
  /** Oldest first. */
  readonly #visits = new Set<Visit>();

  /** Returns a node's backlog or, without one, the page's. */
  static of(node: DoyenNode | undefined): Backlog {
    const owner = node ?? globalThis;
    const backlog = backlogs.get(owner) ?? new Backlog();
    backlogs.set(owner, backlog);
    return backlog;
  }

  /**
   * Adds a visit, and stops the earlier ones that only read what it has too (Y58a).
   *
   * No edit passes from one visit to another, because each may have a different login. The first
   * visit stays for the same reason: its login may be the one that can save the local copy.
   */
  add(visit: Visit): void {
    const [, ...repeats] = [...this.#visits].filter(({ address }) => address === visit.address);
    for (const earlier of repeats) {
      if (earlier.isReadOnly() && covers(visit.edits, earlier.edits)) earlier.stop();
    }
    this.#visits.add(visit);
  }

  delete(visit: Visit): void {
    this.#visits.delete(visit);
  }

  get size(): number {
    return this.#visits.size;
  }
}

const backlogs = new WeakMap<object, Backlog>();
