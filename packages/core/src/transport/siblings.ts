/** `linking` lasts until the channel's handshake completes or times out. */
export type SiblingState = 'linking' | 'linked';

type Source = (instance: string) => SiblingState | undefined;

/**
 * The nodes that one node reaches through `broadcastChannel()`, so that its other transports need
 * not link to them (W21). They are named by instance, because a reload or another device can have
 * the same id. Emits `change`.
 */
export class Siblings extends EventTarget {
  readonly #sources = new Set<Source>();

  /** Adds the links of one transport until `signal` aborts. */
  addSource(source: Source, signal: AbortSignal): void {
    this.#sources.add(source);
    signal.addEventListener('abort', () => {
      this.#sources.delete(source);
      // The other transports usually close in the same task, and must not report anything
      // meanwhile.
      queueMicrotask(() => this.changed());
    });
  }

  changed(): void {
    this.dispatchEvent(new Event('change'));
  }

  stateOf(instance: string): SiblingState | undefined {
    const states = [...this.#sources].map((source) => source(instance));
    return states.includes('linked') ? 'linked' : states.find(Boolean);
  }
}
