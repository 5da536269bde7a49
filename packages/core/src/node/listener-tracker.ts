import type { Listener } from './event.ts';

/**
 * Finds out whether an event has reached a listener.
 *
 * `EventTarget` does not expose its listeners, so each one is wrapped to record that it ran. That
 * leaves `once`, `signal`, `capture` and duplicate registrations to the platform.
 */
export class ListenerTracker {
  readonly #wrappers = new WeakMap<object, Listener<Event>>();
  readonly #heard = new WeakSet<Event>();

  /** Returns the listener to add or remove in place of `listener`. The result is stable. */
  wrap<E extends Event>(listener: Listener<E>): Listener<E> {
    const known = this.#wrappers.get(listener);
    if (known) return known;

    const heard = this.#heard;
    function wrapper(this: EventTarget, event: Event): void {
      heard.add(event);
      if (typeof listener === 'function') listener.call(this, event as E);
      else listener.handleEvent(event as E);
    }

    // Node.js implements `once` and `signal` by passing the wrapper to `removeEventListener()`.
    this.#wrappers.set(listener, wrapper).set(wrapper, wrapper);
    return wrapper;
  }

  wasHeard(event: Event): boolean {
    return this.#heard.has(event);
  }
}
