import type { Report } from '../protocol.ts';

/** What a tab knows of the documents that this device has stored (Y91). */
export class Copies {
  /** Whether there is a copy, or `undefined` if that is not known yet. A change replaces it. */
  has: (name: string) => boolean | undefined = () => undefined;
  #stored: ReadonlySet<string> | undefined;
  /** Whether the leader is of Doyen 0.5, which never says. */
  #isUntold = false;
  /** Whether `#stored` is from the current leader. */
  #isCurrent = false;
  /** The removed documents, until a report has handled the request with this number. */
  readonly #removed = new Map<string, number>();

  onReport({ handled, progress, copies }: Report): void {
    const [wasUntold, removedCount] = [this.#isUntold, this.#removed.size];
    if (progress) this.#isUntold = !progress.refusals;
    if (copies) this.#stored = new Set(copies);

    // Only a leader that has sent its list is sure to have left the removed ones out.
    if (copies) this.#isCurrent = true;
    for (const [name, sequence] of this.#isCurrent ? this.#removed : []) {
      if (sequence <= handled) this.#removed.delete(name);
    }
    const isSame = wasUntold === this.#isUntold && removedCount === this.#removed.size;
    if (copies || !isSame) this.#update();
  }

  /** The last list stays until the next leader has its own, so that no status flickers. */
  onAttach(): void {
    this.#isCurrent = false;
  }

  /** If the next report were to call it `synced`, `useDocument()` would open it again. */
  onRemoved(name: string, sequence: number): void {
    this.#removed.set(name, sequence);
    this.#update();
  }

  onCleared(): void {
    this.#stored = new Set();
    this.#update();
  }

  #update(): void {
    const [stored, isUntold, removed] = [
      this.#stored,
      this.#isUntold,
      new Set(this.#removed.keys()),
    ];
    this.has = (name) => !removed.has(name) && (isUntold || stored?.has(name));
  }
}
