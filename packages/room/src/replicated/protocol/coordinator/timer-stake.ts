import type { Stamp } from '../ballot.ts';
import { stakeOfCall } from '../modes/forks.ts';
import type { OpenSnapshot, Snapshot } from '../snapshot.ts';
import { domainsOf, hasVoter, type VoterSet } from '../voters.ts';

/**
 * Decides when timers add to a history's stake, during one ballot (R12a).
 *
 * No merge replays a timer, so a device that had missed some would undo them with a single call.
 * But if every timer counted, a ticking clock would turn idle time into stake. So all the timers
 * that a device has missed count as one call.
 */
export class TimerStake {
  /** The last step that each voter has acknowledged. */
  readonly #seenSteps = new Map<string, number>();
  /** The last step in which a timer has changed the value in front of several devices. */
  #timerStep = 0;
  /** The value of `#timerStep` when stake was last added. */
  #countedStep = 0;
  /**
   * The earliest step at which a device has dropped out with all the stake that was added so far,
   * or `Infinity`. It starts at 0, because nothing says who dropped out in earlier ballots.
   */
  #missedAfterStep = 0;

  onAccepted(instance: string, { ballot, step }: Stamp, head: Snapshot): void {
    if (ballot === head.ballot && hasVoter(head.voters, instance))
      this.#seenSteps.set(instance, step);
  }

  /** A timer has changed the value in this snapshot's step. */
  onChange({ step, voters, provisional }: OpenSnapshot): void {
    // A provisional fork is the side that has been away. Its timers fire too, and if they counted,
    // they would cancel out those of the room.
    if (!provisional && domainsOf(voters).size > 1) this.#timerStep = step;
  }

  /**
   * Returns the stake to add in the step after `committed`. It cannot go into the timer's own
   * step, which a host that wakes up alone still proposes in the name of the whole room.
   */
  take(committed: Snapshot): number {
    this.#noteDepartures(committed.voters);
    // Otherwise an idle pair would gain stake whenever one of the two came back.
    if (domainsOf(committed.voters).size === 1) this.#missedAfterStep = Infinity;
    if (this.#timerStep <= this.#missedAfterStep) return 0;

    this.#countedStep = this.#timerStep;
    this.#missedAfterStep = Infinity;
    return stakeOfCall(committed.voters.slice(-1), false);
  }

  #noteDepartures([current = {}, incoming]: readonly VoterSet[]): void {
    if (!incoming) return;

    for (const [instance, device] of Object.entries(current)) {
      const step = this.#seenSteps.get(instance);
      if (step === undefined || Object.hasOwn(incoming, instance)) continue;
      this.#seenSteps.delete(instance);

      // Devices that are cut off together are dropped one by one. Counting the same timers for
      // each of them would outweigh several of their calls.
      if (step < this.#countedStep || domainsOf([incoming]).has(device)) continue;
      this.#missedAfterStep = Math.min(this.#missedAfterStep, step);
    }
  }
}
