/**
 * Membership updates to piggyback on other messages, least-sent first and a limited number of
 * times. A newer update about a member replaces an older one.
 */
export class Rumors {
  #byMember = new Map();

  get isEmpty() {
    return this.#byMember.size === 0;
  }

  add(rumor) {
    this.#byMember.set(rumor.id, { rumor, sent: 0 });
  }

  /** Returns up to `count` updates and retires those that have been sent `limit` times. */
  take(count, limit) {
    if (this.isEmpty) return [];
    const chosen = [...this.#byMember.values()].sort((a, b) => a.sent - b.sent).slice(0, count);
    for (const entry of chosen) {
      entry.sent += 1;
      if (entry.sent >= limit) this.#byMember.delete(entry.rumor.id);
    }
    return chosen.map(({ rumor }) => rumor);
  }
}
