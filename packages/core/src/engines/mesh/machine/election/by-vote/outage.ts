import { emit } from '../../context.ts';
import { type Entry, isSuspect } from '../../members/entry.ts';
import type { View } from '../../members/view.ts';
import type { Ineligibility } from '../eligibility.ts';
import type { DurableVoter } from './durable-voter.ts';
import type { QuorumSettings } from './settings.ts';
import { majorityOf, type Voter } from './voter-config.ts';

interface OutageParts {
  readonly view: View;
  readonly settings: QuorumSettings;
  readonly durable: DurableVoter;
  readonly ineligibility: Ineligibility;
}

/**
 * Tells the application why its cluster stays without a leader (Q15). It has no effect on
 * elections.
 */
export class OutageReporter {
  readonly #parts: OutageParts;
  /** The storage id that each member last reported. */
  readonly #storageIds = new WeakMap<Entry, string>();
  #checkAt = 0;
  /** The last message of the current outage. */
  #reported = '';

  constructor(parts: OutageParts) {
    this.#parts = parts;
    this.#postpone();
  }

  observe({ id, storageId }: Voter): void {
    const entry = this.#parts.view.alive.get(id);
    if (entry) this.#storageIds.set(entry, storageId);
  }

  /** If a stall restarted the wait, voters that keep blocking would never report their outage. */
  stalled(gapMs: number): void {
    this.#checkAt += gapMs;
  }

  poll(hasLeader: boolean): void {
    const { view } = this.#parts;
    if (this.#hasOwnFault) {
      this.#postpone();
      return;
    }

    if (!hasLeader && view.now < this.#checkAt) return;
    this.#postpone();

    const message = hasLeader ? '' : this.#explain();
    if (message && message !== this.#reported) {
      emit(view, { type: 'fault', code: 'no-leader', message });
    }
    this.#reported = message;
  }

  /** Leaves enough time for an ordinary election. */
  #postpone(): void {
    const { view, settings } = this.#parts;
    this.#checkAt = view.now + settings.electionTimeoutMs[1] + GRACE_MS;
  }

  #explain(): string {
    const { durable, settings } = this.#parts;
    const { config, voterState } = durable;
    if (voterState) this.observe(voterState.self);

    const ids = config?.voters.map(({ id }) => id) ?? settings.voters;
    const need = this.#isBootstrapped
      ? `an election needs ${majorityOf(ids.length)} of the voters`
      : 'a new cluster needs all of its voters online together';

    const causes = PROBLEMS.flatMap((problem) => {
      const affected = ids.filter((id) => this.#problemOf(id) === problem);
      return affected.length > 0
        ? `${problem.label}: ${affected.join(', ')}. ${problem.remedy}`
        : [];
    });
    if (this.#couldElect(ids)) causes.push(TOO_SLOW);
    return `The cluster has no leader: ${need} (${ids.join(', ')}). ${causes.join(' ') || ALL_PRESENT}`;
  }

  /** Whether a majority is reachable with its stores, and includes a candidate. */
  #couldElect(ids: readonly string[]): boolean {
    const problems = ids.map((id) => this.#problemOf(id));
    const voting = problems.filter((problem) => problem === null || problem === INELIGIBLE);
    return this.#isBootstrapped && voting.includes(null) && voting.length >= majorityOf(ids.length);
  }

  #problemOf(id: string): typeof UNREACHABLE | null {
    const { view, durable } = this.#parts;
    const entry = view.alive.get(id);
    if (!entry || isSuspect(entry)) return UNREACHABLE;
    const expected = durable.config?.voters.find((voter) => voter.id === id)?.storageId;
    const actual = this.#storageIds.get(entry);
    if (expected && actual && expected !== actual) return WIPED;
    // Nobody is a candidate during bootstrap.
    return this.#isBootstrapped && !entry.record.candidate ? INELIGIBLE : null;
  }

  /** A failing store or `minEpoch` has already been reported here, with its cause. */
  get #hasOwnFault(): boolean {
    const { view, durable, ineligibility } = this.#parts;
    return (view.options.hasStore && !durable.voterState) || ineligibility.has('minEpoch');
  }

  /** An observer without a store can tell only by having seen a leader. */
  get #isBootstrapped(): boolean {
    return this.#parts.durable.isBootstrapped || this.#parts.view.claim !== null;
  }
}

const UNREACHABLE = { label: 'Unreachable', remedy: 'Start them, or check the network.' };
const WIPED = {
  label: 'Restarted with an empty store',
  remedy:
    'Only a leader can swap them back in. If too few voters remain to elect one, start a new cluster with stores that survive a restart.',
};
const INELIGIBLE = {
  label: 'Not a candidate',
  remedy: 'Check their store, minEpoch and candidate options, and their faults.',
};
const PROBLEMS = [UNREACHABLE, WIPED, INELIGIBLE];
const TOO_SLOW =
  'Enough voters are reachable, so slow stores or links are a likely cause, or a voter that keeps blocking. Raise stickyMs on every voter, and check that each has a working store from this cluster.';
const ALL_PRESENT =
  'All are reachable. Check that each has the same voters option, and a working store from this cluster.';

/** Allows for several split votes. */
const GRACE_MS = 10_000;
