import type { FaultEvent, Listener } from './event.ts';

const WINDOW_MS = 60_000;
/** Distinct messages logged per fault code and window. */
const MAX_WARNINGS = 5;

/**
 * Logs the faults that no listener received.
 *
 * `EventTarget` does not expose its listeners, so each one is wrapped to record that it ran. That leaves
 * `once`, `signal`, `capture` and duplicate registrations to the platform.
 */
export class FaultWarnings {
  readonly #wrappers = new WeakMap<object, Listener<Event>>();
  readonly #handled = new WeakSet<Event>();
  readonly #windows = new Map<string, { endsAt: number; messages: Set<string> }>();

  /** Returns the listener to add or remove in place of `listener`. The result is stable. */
  wrap<E extends Event>(listener: Listener<E>): Listener<E> {
    const known = this.#wrappers.get(listener);
    if (known) return known;
    const handled = this.#handled;
    function wrapper(this: EventTarget, event: Event): void {
      handled.add(event);
      if (typeof listener === 'function') listener.call(this, event as E);
      else listener.handleEvent(event as E);
    }
    // Node.js implements `once` and `signal` by passing the wrapper to `removeEventListener()`.
    this.#wrappers.set(listener, wrapper).set(wrapper, wrapper);
    return wrapper;
  }

  /** Call after dispatching `fault`. */
  warnIfUnhandled(fault: FaultEvent, cluster: string, now: number): void {
    if (this.#handled.has(fault) || !this.admit(fault, now)) return;
    const { code, message, cause } = fault;
    const text = `[doyen] ${code} in cluster "${cluster}": ${message}\nListen for the node's "fault" event to handle this.`;
    // The text may come from another member, so it must not act as a format string.
    console.warn('%s', text, ...(cause === undefined ? [] : [cause]));
  }

  /** Applies the rate limit, and returns whether `fault` may be logged. */
  admit({ code, message }: FaultEvent, now: number): boolean {
    let window = this.#windows.get(code);
    if (!window || now >= window.endsAt) {
      window = { endsAt: now + WINDOW_MS, messages: new Set() };
      this.#windows.set(code, window);
    }
    if (window.messages.has(message) || window.messages.size >= MAX_WARNINGS) return false;
    window.messages.add(message);
    return true;
  }
}
