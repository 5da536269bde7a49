/** Records when each tab reported gaining or losing leadership. */
export class LeaderLog {
  #entries = [];

  leads(tab, at) {
    this.#entries.push({ tab, at, delta: 1 });
  }

  /** Has no effect if the tab is not a leader. */
  loses(tab, at) {
    this.#entries.push({ tab, at, delta: -1 });
  }

  /** The tabs that currently claim leadership. */
  get leaders() {
    return this.#replay().leaders;
  }

  /** When the current leader became the only one, or `null` unless there is exactly one. */
  get soleSince() {
    const { leaders, since } = this.#replay();
    return leaders.size === 1 ? since : null;
  }

  /** When a tab other than `former` first led after `at`, or `null` if none has. */
  successionAfter(at, former) {
    const times = this.#entries.flatMap((entry) =>
      entry.delta > 0 && entry.tab !== former && entry.at >= at ? [entry.at] : [],
    );
    return times.length > 0 ? Math.min(...times) : null;
  }

  /** The peak number of simultaneous leaders. */
  get most() {
    return this.#replay().most;
  }

  /** The same, but only counting the moments at or after `at` when a tab gained leadership. */
  mostAfter(at) {
    return this.#replay(at).most;
  }

  /** Sorts by timestamp, because reports from different processes arrive out of order. */
  #replay(countFrom = -Infinity) {
    const leaders = new Set();
    let most = 0;
    let since = null;
    for (const { tab, at, delta } of this.#entries.toSorted((one, other) => one.at - other.at)) {
      if (leaders.has(tab) === delta > 0) continue;
      if (delta > 0) leaders.add(tab);
      else leaders.delete(tab);
      if (delta > 0 && at >= countFrom) most = Math.max(most, leaders.size);
      since = at;
    }
    return { leaders, most, since };
  }
}
