import type { ChangeReason } from '../../packages/core/src/base/reasons.ts';
import type {
  Candidate,
  Strategy,
} from '../../packages/core/src/engines/mesh/machine/election/strategy.ts';
import type { SimNode } from '../../packages/core/src/testing/simulator/sim-node.ts';

/** A leadership claim, as reported by the leader's own events. */
interface Claimed {
  readonly instance: string;
  readonly reason: ChangeReason;
  readonly rank: Candidate;
}

/**
 * Reconstructs leadership history from public events to check preemption (E7): whether a leader may
 * stay despite a higher-ranked candidate, and whether one was preempted wrongly.
 */
export class Lineage {
  readonly #byEpoch = new Map<number, Claimed[]>();
  /** Instances that have stepped down or lost a merge, and so need not preempt (E7, E18). */
  readonly #yielded = new Set<string>();
  readonly #strategy: Strategy;
  #violation: string | null = null;

  constructor(strategy: Strategy) {
    this.#strategy = strategy;
  }

  /** Observes a node. Call this as soon as it starts. */
  follow({ instance, leadership }: SimNode): void {
    let lastEpoch = 0;
    leadership.addEventListener('change', ({ leader, epoch, previous, reason }) => {
      // A node without a leader can lose a merge to a side whose leader has gone too (E18). No
      // event reports that, since nobody leads before or after, so only the skipped epochs show it.
      if (!previous && lastEpoch > 0 && epoch > lastEpoch + 1) this.#yielded.add(instance);
      lastEpoch = epoch;

      if (leader?.instance === instance) {
        const claims = this.#byEpoch.get(epoch) ?? [];
        this.#byEpoch.set(epoch, [...claims, { instance, reason, rank: leader }]);
        if (reason !== 'preempted' || !previous || previous.instance === instance) return;
        // A claim's epoch is one above the highest that the claimant has seen.
        if (!this.#mayBeTaken(epoch - 1, previous.instance, leader))
          this.#violation ??= `E7: ${leader.id} preempts ${previous.id} in epoch ${epoch}`;
      } else if (
        reason === 'merged' ||
        (previous?.instance === instance && GIVEN_UP.includes(reason))
      ) {
        this.#yielded.add(instance);
      }
    });
  }

  /** E7: describes the first wrongful preemption, if any. */
  get violation(): string | null {
    return this.#violation;
  }

  /** Whether a live leader may keep leadership despite this candidate. */
  mayHold(epoch: number, leader: string, against: Candidate & { readonly instance: string }) {
    if (!this.#strategy.preempts || this.#yielded.has(against.instance)) return true;
    return !this.#mayBeTaken(epoch, leader, against);
  }

  /** Leadership that was transferred cannot be preempted. */
  #mayBeTaken(epoch: number, leader: string, by: Candidate): boolean {
    const claim = this.#byEpoch.get(epoch)?.find(({ instance }) => instance === leader);
    if (!claim) return true;
    return claim.reason !== 'transferred' && this.#strategy.compare(by, claim.rank) < 0;
  }
}

/** Change reasons that send the previous leader to the back of the queue. */
const GIVEN_UP: readonly ChangeReason[] = ['resigned', 'vacated', 'transferred'];
