/**
 * The keys of one name that this page has used. Only the first use retries a stop (H10b), or two
 * devices that kick each other out would do so again at every change of route.
 *
 * A resource cannot remember this itself, because it is garbage collected while it is unused.
 */
export class UsedKeys {
  /** Least recently used first. */
  readonly #keys = new Set<string>();

  /** Returns whether this is the key's first use. */
  add(key: string): boolean {
    const isKnown = this.#keys.delete(key);
    const [oldest = key] = this.#keys.add(key);
    if (this.#keys.size > MAX_KEYS) this.#keys.delete(oldest);
    return !isKnown;
  }

  clear(): void {
    this.#keys.clear();
  }
}

const MAX_KEYS = 1000;
