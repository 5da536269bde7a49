/** Asks for the browser's warning before the page unloads, while it is armed. */
export class UnloadPrompt {
  readonly #isNeeded: () => boolean;
  #isArmed = false;

  /** @param isNeeded - Has the last word when the page is about to unload. */
  constructor(isNeeded = (): boolean => true) {
    this.#isNeeded = isNeeded;
  }

  /** It listens only while armed, because that keeps a page out of Firefox's back/forward cache. */
  set isArmed(isArmed: boolean) {
    if (isArmed === this.#isArmed) return;
    this.#isArmed = isArmed;
    // Only a page has a `window`. In Deno, a canceled `beforeunload` would keep the process alive.
    if (isArmed) globalThis.window?.addEventListener?.('beforeunload', this.#onBeforeUnload);
    else globalThis.window?.removeEventListener?.('beforeunload', this.#onBeforeUnload);
  }

  readonly #onBeforeUnload = (event: Event): void => {
    if (!this.#isNeeded()) return;
    event.preventDefault();
    // Chrome before 119 ignores `preventDefault()` here.
    event.returnValue = true;
  };
}
