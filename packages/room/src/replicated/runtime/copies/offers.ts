import type { HistoryOrder } from '../../protocol/modes/forks.ts';
import type { Saved } from '../../protocol/snapshot.ts';
import type { Copy } from './journal.ts';

/**
 * The copies of other pages, from when this page finds them until its own copy replaces them (R21).
 */
export class Offers {
  #open: Copy[] = [];
  /** The latest version taken from each page, while that page has a copy. */
  readonly #taken = new Map<string, Copy>();

  /** Replaces the open offers. A version that has been taken is not offered again. */
  offer(copies: readonly Copy[]): void {
    this.#open = copies.filter((copy) => !this.#isTaken(copy));
  }

  take(isEligible: (page: string, saved: Saved) => boolean): Saved[] {
    const copies = this.#open.filter(({ page, saved }) => isEligible(page, saved));
    this.#open = this.#open.filter((copy) => !copies.includes(copy));
    for (const copy of copies) this.#taken.set(copy.page, copy);
    return copies.map(({ saved }) => saved);
  }

  peek(): Saved[] {
    return this.#open.map(({ saved }) => saved);
  }

  isNew(copy: Copy): boolean {
    return !this.#isTaken(copy) && !this.#open.includes(copy);
  }

  /** The copies that `saved` makes redundant: it has their calls, and is at least as strong. */
  replacedBy({ snapshot }: Saved, order: HistoryOrder): Copy[] {
    return [...this.#taken.values()].filter(
      (copy) => order.compareHistories(copy.saved.snapshot, snapshot) <= 0,
    );
  }

  /** Forgets the pages that no longer have a copy. */
  prune(copies: ReadonlyMap<string, Copy>): void {
    for (const page of this.#taken.keys()) if (!copies.has(page)) this.#taken.delete(page);
  }

  #isTaken({ page, sequence }: Copy): boolean {
    return this.#taken.get(page)?.sequence === sequence;
  }
}
