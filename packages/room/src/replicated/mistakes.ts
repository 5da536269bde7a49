import { formatValue } from '@doyen/core/internal';
import { equalityDeep } from 'lib0/function';
import { type Definition, missingFields } from './protocol/definition.ts';
import type { Snapshot } from './protocol/snapshot.ts';
import { isObject, type Json } from './value/json.ts';

/** Warns about mistakes in the application's code that cause no error (R9d, R14b). */
export class Mistakes {
  readonly #name: string;
  /** Bounded by the fields and actions in the application's code. */
  readonly #logged = new Set<string>();
  #definition: Definition | undefined;
  /** Where the last checked value came from. */
  #source: unknown;
  #value: unknown;
  #changeCount = 0;

  constructor(name: string) {
    this.#name = name;
  }

  define(definition: Definition): void {
    this.#definition = definition;
    this.#source = undefined;
  }

  /** Call this before `snapshot` is shown, because rendering it may throw. */
  checkFields({ value, version, fork }: Snapshot, isReady: boolean): void {
    // Within one history, only an action can remove a field, which is not a mistake.
    const source = [fork, isReady];
    if (version !== this.#definition?.version || equalityDeep(source, this.#source)) return;
    this.#source = source;
    const { initialValue, migrate } = this.#definition;
    const fields = missingFields(value, initialValue).map((field) => formatValue(field));
    if (fields.length === 0) return;
    this.#warn(
      `The existing state of ${formatValue(this.#name)} lacks ${fields.join(', ')}, because the initial value applies only to a new state. To add a field, pass version: ${version + 1}${migrate ? ' and add it in migrate()' : ''}. If an action removed it, store null instead, or a migration can bring it back.`,
    );
  }

  /**
   * A call remembers this count, because holding on to its value would keep a state per pending
   * call.
   */
  countChanges(value: unknown): number {
    if (value !== this.#value) this.#changeCount += 1;
    this.#value = value;
    return this.#changeCount;
  }

  /** Runs in the caller's page, because the console of the host may be on another device. */
  checkResult(action: string, result: unknown, value: unknown, changeCount: number): void {
    if (this.countChanges(value) !== changeCount || !isNextState(result as Json, value as Json)) {
      return;
    }
    this.#warn(
      `${this.#name}.${action}() returned a new state, but changed nothing. A result only goes to the caller. Unless this action only reads, modify the draft instead, as in Object.assign(draft, next).`,
    );
  }

  #warn(message: string): void {
    if (this.#logged.has(message)) return;
    this.#logged.add(message);
    console.warn(`[doyen] ${message}`);
  }
}

/** An action that returns the state as it is, or a filtered or mapped list, is a read. */
function isNextState(result: Json, state: Json): boolean {
  if (equalityDeep(result, state)) return false;
  if (!Array.isArray(state)) {
    return (
      isObject(result) &&
      Object.keys(Object(state)).length > 0 &&
      missingFields(result, state).length === 0
    );
  }
  if (!Array.isArray(result) || result.length <= state.length) return false;
  return state.length === 0 || result.some((item) => equalityDeep(item, state[0]));
}
