import type { VoterState } from '../../../../../../../src/engines/mesh/machine/election/by-vote/voter-state.ts';
import { judge } from '../../../../../../../src/fence/verdict.ts';
import { Interner } from './interner.ts';
import { GROUP } from './model-voter.ts';

/** History variables: global facts that the invariants need but no voter knows. */
export interface History {
  /** By epoch: the instance that has won it. */
  readonly wonBy: readonly (string | null)[];
  /** The fence's high-water mark. */
  readonly mark: { readonly epoch: number; readonly holder: string } | null;
  readonly hasLost: boolean;
}

/** The next history and the violated invariant, if any. */
export interface Event {
  readonly history: number;
  readonly violation: string | null;
}

/** Interns histories and memoizes their transitions. */
export class Histories {
  readonly #values = new Interner<History>();
  readonly #events = new Map<number, Event>();
  readonly #instances = new Map<string, number>();
  readonly #epochs: number;

  constructor(epochs: number) {
    this.#epochs = epochs;
  }

  get size(): number {
    return this.#values.size;
  }

  get initial(): number {
    const wonBy = Array.from({ length: this.#epochs + 1 }, () => null);
    return this.#values.number({ wonBy, mark: null, hasLost: false });
  }

  value(number: number): History {
    return this.#values.value(number);
  }

  number(history: History): number {
    return this.#values.number(history);
  }

  /** Records a win. An epoch must never be won twice (Q8). */
  win(number: number, epoch: number, { self }: VoterState): Event {
    const { instance } = self;
    return this.#remember(number, 2 * epoch, instance, (history) => {
      const before = history.wonBy[epoch] ?? null;
      return {
        history: this.number({ ...history, wonBy: history.wonBy.with(epoch, instance) }),
        violation: before && `epoch ${epoch} is won by ${before} and by ${instance}`,
      };
    });
  }

  /**
   * Records a fenced write. The high-water mark must not decrease or have two holders in one epoch.
   */
  act(number: number, { record, self }: VoterState): Event {
    const { epoch } = record;
    const holder = self.instance;
    return this.#remember(number, 2 * epoch + 1, holder, (history) => {
      const { mark } = history;
      const token = { cluster: GROUP, epoch, holder };
      const verdict = judge(mark && { cluster: GROUP, ...mark }, token);
      if (verdict === 'conflict') {
        return {
          history: number,
          violation: `fence: ${mark?.holder} and ${holder} in epoch ${epoch}`,
        };
      }
      if (verdict !== 'admitted') return { history: number, violation: null };
      const isLower = mark !== null && mark.epoch > epoch;
      const next = this.number({ ...history, mark: { epoch, holder } });
      return { history: next, violation: isLower ? 'fence: the high-water mark decreased' : null };
    });
  }

  lose(number: number): number {
    return this.number({ ...this.value(number), hasLost: true });
  }

  #remember(
    number: number,
    kind: number,
    instance: string,
    compute: (history: History) => Event,
  ): Event {
    const who = this.#instances.get(instance) ?? this.#instances.size;
    this.#instances.set(instance, who);
    const key = (who * 2 * (this.#epochs + 1) + kind) * MAX_HISTORIES + number;
    const known = this.#events.get(key);
    if (known) return known;
    const event = compute(this.value(number));
    this.#events.set(key, event);
    return event;
  }
}

/** Far more than any tractable model has. */
const MAX_HISTORIES = 2 ** 24;
