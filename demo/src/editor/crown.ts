/** Tells whether this frame runs the providers. Dispatches `change`. */
class Crown extends EventTarget {
  #signal: AbortSignal | undefined;

  get isWorn(): boolean {
    return this.#signal?.aborted === false;
  }

  wearUntil(signal: AbortSignal): void {
    const notify = () => this.dispatchEvent(new Event('change'));
    this.#signal = signal;
    signal.addEventListener('abort', notify);
    notify();
  }
}

export const crown = new Crown();
