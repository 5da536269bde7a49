import { type Context, violation } from '../../context.ts';
import type { QuorumSettings } from './settings.ts';

/** How recent the application's state is at each voter (Q3), as JSON; '' is older than anything. */
export class Evidence {
  readonly #context: Context;
  readonly #settings: QuorumSettings;
  #newest = '';

  constructor(context: Context, settings: QuorumSettings) {
    this.#context = context;
    this.#settings = settings;
  }

  /** The newest evidence among the voters that elected this node; `undefined` without any (Q11). */
  get newest(): unknown {
    return this.#newest === '' ? undefined : JSON.parse(this.#newest);
  }

  /** This node's own evidence, now; '' when the application gives none that can be sent. */
  read(): string {
    const { evidence } = this.#settings;
    if (!evidence) return '';
    const isShort = (json: string) => json.length <= MAX_EVIDENCE_LENGTH;
    return this.#call('evidence()', () => JSON.stringify(evidence()) ?? '', isShort) ?? '';
  }

  /**
   * Negative when `a` is older than `b`. Evidence that the application cannot even compare with itself is
   * older than evidence that it can.
   */
  compare(a: string, b: string): number {
    if (a === b || !this.#settings.evidence) return 0;
    const [isA, isB] = [this.#isComparable(a), this.#isComparable(b)];
    return isA && isB ? (this.#order(a, b) ?? -1) : Number(isA) - Number(isB);
  }

  /** This node has won: its term bears the newest evidence of the voters that have granted it. */
  elected(granted: readonly string[]): void {
    this.#newest = this.newestOf(granted);
  }

  /** Returns the newest comparable evidence, or '' if there is none. */
  newestOf(all: readonly string[]): string {
    const usable = all.filter((json) => this.#isComparable(json));
    return usable.reduce((one, other) => (this.compare(one, other) < 0 ? other : one), '');
  }

  #isComparable(json: string): boolean {
    return json !== '' && this.#order(json, json) !== null;
  }

  /** The result of the application's comparison; `null` when that is no number. */
  #order(a: string, b: string): number | null {
    const { compareEvidence } = this.#settings;
    const compare = () => compareEvidence(JSON.parse(a), JSON.parse(b));
    return this.#call('the comparison', compare, isNumber);
  }

  /** Calls a function of the application. If it throws, or its result is of no use: a violation, and `null`. */
  #call<T>(name: string, call: () => T, isUsable: (value: T) => boolean): T | null {
    let problem: string;
    try {
      const value = call();
      if (isUsable(value)) return value;
      problem = `gave ${String(value).slice(0, MAX_EVIDENCE_LENGTH)}`;
    } catch (error) {
      problem = `threw ${error instanceof Error ? error.message : typeof error}`;
    }
    violation(this.#context, '', 'Q3', `${name} ${problem}`);
    return null;
  }
}

function isNumber(value: unknown): boolean {
  return typeof value === 'number' && !Number.isNaN(value);
}

/** Characters of JSON, at most three bytes each: enough for a position in a log. */
const MAX_EVIDENCE_LENGTH = 160;
