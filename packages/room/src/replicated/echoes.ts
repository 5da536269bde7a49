import { equalFlat } from 'lib0/array';

/**
 * Recognizes an echo: a call that a subscriber repeats only because making it has notified the
 * subscribers again (R7b). Without this, it would repeat the call until the first one commits, or
 * forever if the action throws.
 */
export class Echoes {
  /** The calls from earlier notifications, since anything but those calls last changed. */
  readonly #earlier = new Set<string>();
  /**
   * The calls from the running notification, or `null` outside of one. They are kept apart, because
   * making the same call twice in one notification is not a loop.
   */
  #current: Set<string> | null = null;
  #visible: readonly unknown[] = [];

  /** Runs a notification. `visible` is what subscribers can react to, apart from pending calls. */
  watch(visible: readonly unknown[], notify: () => void): void {
    const hasChanged = !equalFlat(visible, this.#visible);
    if (hasChanged || this.#earlier.size > MAX_REMEMBERED) this.#earlier.clear();
    this.#visible = visible;

    // Notifications nest when a subscriber calls `subscribe()`.
    const outer = this.#current;
    const calls = new Set<string>();
    this.#current = calls;
    try {
      notify();
    } finally {
      this.#current = outer;
      for (const call of calls) this.#earlier.add(call);
    }
  }

  /** Records a call. Returns false if it is an echo. */
  admit(invocation: object): boolean {
    // A call from elsewhere, such as a click, changes the preview, and a subscriber may respond.
    if (!this.#current) {
      this.#earlier.clear();
      return true;
    }

    const call = JSON.stringify(invocation);
    this.#current.add(call);
    return !this.#earlier.has(call);
  }
}

/** A subscriber could otherwise fill the memory with different calls that change nothing. */
const MAX_REMEMBERED = 10_000;
