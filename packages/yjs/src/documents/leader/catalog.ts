import type { DocumentStore, Survey } from '../store.ts';

/** Knows which documents this device has stored, and lists the disk for that only once (Y91). */
export class Catalog {
  readonly #store: DocumentStore;
  readonly #onChange: () => void;
  /** The generation of each copy. */
  readonly #copies = new Map<string, number>();
  /** The latest removal of each document, which a listing that began earlier would undo. */
  readonly #removals = new Map<string, number>();
  #names: readonly string[] | undefined;
  #listing: 'due' | 'running' | 'failed' | 'done' = 'due';

  constructor(store: DocumentStore, onChange: () => void) {
    this.#store = store;
    this.#onChange = onChange;
  }

  /** Nothing waits for the listing, which takes seconds with thousands of documents. */
  onSurvey({ generations, list }: Survey): void {
    const add = (name: string): void => this.add(name, generations.get(name) ?? 0);
    for (const [name, generation] of generations) this.remove(name, generation);
    // The leader of an older release may have downloaded these.
    for (const name of list?.downloaded ?? []) add(name);
    if (this.#listing === 'running' || this.#listing === 'done') return;

    this.#listing = 'running';
    this.#store
      .listNames()
      .then((names) => {
        for (const name of names) add(name);
        this.#listing = 'done';
      })
      .catch(() => this.onUnreadable())
      .finally(this.#onChange);
  }

  /** No closed document can be opened for now. The next survey tries again. */
  onUnreadable(): void {
    if (this.#listing !== 'done') this.#listing = 'failed';
  }

  add(name: string, generation: number): void {
    if (generation < (this.#removals.get(name) ?? 0)) return;
    if (!this.#copies.has(name)) this.#names = undefined;
    this.#copies.set(name, generation);
  }

  /** Drops a copy from before that generation. */
  remove(name: string, generation: number): void {
    this.#removals.set(name, Math.max(generation, this.#removals.get(name) ?? 0));
    if ((this.#copies.get(name) ?? generation) >= generation) return;
    this.#copies.delete(name);
    this.#names = undefined;
  }

  knowsOf(generations: Survey['generations']): boolean {
    return [...generations].every(([name, latest]) => latest <= (this.#removals.get(name) ?? 0));
  }

  /** It is the same array until something changes, and `undefined` while the disk is listed. */
  get names(): readonly string[] | undefined {
    if (this.#listing === 'due' || this.#listing === 'running') return undefined;
    this.#names ??= [...this.#copies.keys()];
    return this.#names;
  }
}
