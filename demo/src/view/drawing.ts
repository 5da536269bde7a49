/** Coalesces a burst of events into one render. */
export class Drawing {
  readonly #draw: () => void;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(draw: () => void) {
    this.#draw = draw;
  }

  soon(): void {
    // Animation frames do not fire in hidden tabs, whose titles must still update.
    this.#timer ??= setTimeout(() => this.now(), DELAY_MS);
  }

  now(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#draw();
  }
}

const DELAY_MS = 40;
