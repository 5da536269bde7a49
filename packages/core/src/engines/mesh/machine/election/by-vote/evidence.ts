import { type Context, violation } from '../../context.ts';
import type { QuorumSettings } from './settings.ts';

/**
 * Reads and compares evidence: JSON that describes how up to date a voter's application state is
 * (Q3). It replaces Raft's last log term and index. '' is older than any other value.
 */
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

  /** Returns this node's current evidence, or '' if it is missing or invalid. */
  read(): string {
    const { evidence } = this.#settings;
    if (!evidence) return '';
    const isShort = (json: string) => json.length <= MAX_EVIDENCE_LENGTH;
    return this.#call('evidence()', () => JSON.stringify(evidence()) ?? '', isShort) ?? '';
  }

  /**
   * Negative if `a` is older than `b`. Evidence that cannot be compared with itself counts as
   * oldest.
   */
  compare(a: string, b: string): number {
    if (a === b || !this.#settings.evidence) return 0;
    const [isA, isB] = [this.#isComparable(a), this.#isComparable(b)];
    return isA && isB ? (this.#order(a, b) ?? -1) : Number(isA) - Number(isB);
  }

  /** Records the newest evidence among the votes that elected this node. */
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

  /** Calls `compareEvidence`. Returns `null` unless the result is a number. */
  #order(a: string, b: string): number | null {
    const { compareEvidence } = this.#settings;
    const compare = () => compareEvidence(JSON.parse(a), JSON.parse(b));
    return this.#call('compareEvidence()', compare, isNumber);
  }

  /**
   * Calls an application callback. Reports a violation and returns `null` if it throws or its
   * result is invalid.
   */
  #call<T>(name: string, call: () => T, isUsable: (value: T) => boolean): T | null {
    let problem: string;
    try {
      const value = call();
      if (isUsable(value)) return value;
      problem = `returned an invalid value: ${String(value).slice(0, MAX_EVIDENCE_LENGTH)}`;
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

/** In JSON characters, each at most three bytes. Enough for a log position. */
const MAX_EVIDENCE_LENGTH = 160;
