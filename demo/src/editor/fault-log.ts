export interface Fault {
  readonly at: Date;
  readonly code: string;
  readonly message: string;
  /** The number of consecutive occurrences. */
  readonly times: number;
}

/** A persistent problem can report faults indefinitely, so keep only the latest. */
const MAX_FAULTS = 5;

/** Recent faults, newest first. */
export class FaultLog {
  #all: readonly Fault[] = [];

  add(code: string, message: string): void {
    const [latest, ...rest] = this.#all;
    const isAgain = latest?.code === code && latest.message === message;
    const fault = { at: new Date(), code, message, times: isAgain ? latest.times + 1 : 1 };
    this.#all = [fault, ...(isAgain ? rest : this.#all)].slice(0, MAX_FAULTS);
  }

  get all(): readonly Fault[] {
    return this.#all;
  }
}
