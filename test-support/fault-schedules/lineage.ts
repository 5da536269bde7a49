import type { ChangeReason } from '../../packages/core/src/base/reasons.ts';
import type { Candidate, Strategy } from '../../packages/core/src/machine/election/strategy.ts';
import type { SimNode } from '../../packages/core/src/testing/simulator/sim-node.ts';

/** One claim, as its leader's own events tell of it. */
interface Claimed {
  readonly instance: string;
  readonly reason: ChangeReason;
  readonly rank: Candidate;
}

/**
 * Knows from public events alone who led, and how. Says against which candidates a leader may keep its lead (E7),
 * and whether a candidate has taken a lead that should have held.
 */
export class Lineage {
  readonly #byEpoch = new Map<number, Claimed[]>();
  /** Instances that have stepped down or lost a merge, and so need not preempt (E7, E18). */
  readonly #yielded = new Set<string>();
  readonly #strategy: Strategy;
  #complaint: string | null = null;

  constructor(strategy: Strategy) {
    this.#strategy = strategy;
  }

  /** Listens to a node from its start on. */
  follow({ instance, leadership }: SimNode): void {
    leadership.addEventListener('change', ({ leader, epoch, previous, reason }) => {
      if (leader?.instance === instance) {
        const claims = this.#byEpoch.get(epoch) ?? [];
        this.#byEpoch.set(epoch, [...claims, { instance, reason, rank: leader }]);
        if (reason !== 'preempted' || !previous || previous.instance === instance) return;
        // A claim is made one above the highest that its leader has seen.
        if (!this.#mayBeTaken(epoch - 1, previous.instance, leader))
          this.#complaint ??= `E7: ${leader.id} takes the lead of ${previous.id} in epoch ${epoch}`;
      } else if (
        reason === 'merged' ||
        (previous?.instance === instance && GIVEN_UP.includes(reason))
      ) {
        this.#yielded.add(instance);
      }
    });
  }

  /** E7: the first lead that a candidate took although it should have held, in words. */
  get complaint(): string | null {
    return this.#complaint;
  }

  /** Whether a living leader may keep its lead although this candidate ranks above it. */
  mayHold(epoch: number, leader: string, against: Candidate & { readonly instance: string }) {
    if (!this.#strategy.preempts || this.#yielded.has(against.instance)) return true;
    return !this.#mayBeTaken(epoch, leader, against);
  }

  /** A candidate takes no lead that its leader was given. */
  #mayBeTaken(epoch: number, leader: string, by: Candidate): boolean {
    const claim = this.#byEpoch.get(epoch)?.find(({ instance }) => instance === leader);
    if (!claim) return true;
    return claim.reason !== 'transferred' && this.#strategy.compare(by, claim.rank) < 0;
  }
}

/** Reasons of a change by which the leader goes to the end of the queue. */
const GIVEN_UP: readonly ChangeReason[] = ['resigned', 'vacated', 'transferred'];
