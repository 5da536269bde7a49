import { DoyenError } from '../base/error.ts';

/** Lets one piece of work run at a time, in the order in which they came; the first at once. */
export class Section {
  readonly #waiting: (() => void)[] = [];
  #isHeld = false;

  /** @throws DoyenError `busy` when too many wait; the work was not begun. */
  async run<Result>(work: () => Result | PromiseLike<Result>): Promise<Result> {
    if (this.#isHeld) await this.#turn();
    this.#isHeld = true;
    try {
      return await work();
    } finally {
      const next = this.#waiting.shift();
      if (next) next();
      else this.#isHeld = false;
    }
  }

  #turn(): Promise<void> {
    if (this.#waiting.length >= MAX_EFFECTS_WAITING) {
      const message = `${MAX_EFFECTS_WAITING} effects wait for this resource; nothing changed`;
      throw new DoyenError('busy', message);
    }
    // The section stays held until this work has its turn, so no later work gets in before it.
    return new Promise((resolve) => this.#waiting.push(resolve));
  }
}

// More than any leader has in flight; each effect that waits may hold the body of a request.
const MAX_EFFECTS_WAITING = 1024;
