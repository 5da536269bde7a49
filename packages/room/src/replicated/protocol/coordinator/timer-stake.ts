import type { Stamp } from '../ballot.ts';
import type { OpenSnapshot, Snapshot } from '../snapshot.ts';
import { domainsOf, hasVoter, type VoterSet } from '../voters.ts';

/** Stake that timers have added, although a device that is still away may be working offline. */
interface Debt {
  readonly devices: Set<string>;
  /** How often stake has been added meanwhile. */
  readonly count: number;
  /** The history's stake after the last time. A higher one shows that a call has succeeded. */
  readonly stake: number;
}

/**
 * Decides when timers add to a history's stake, while one member coordinates it (R12a).
 *
 * No merge replays a timer, so a device that had missed some would undo them with a single call.
 * But if every timer counted, a ticking clock would turn idle time into stake. So all the timers
 * that a device has missed add just enough to outweigh one click.
 */
export class TimerStake {
  /** The last step that each voter has acknowledged. */
  readonly #seenSteps = new Map<string, number>();
  /**
   * The last step of each device that is away, until the timers that it has missed are counted.
   * Nothing says who dropped out under earlier coordinators, so one entry stands for them.
   */
  readonly #absent = new Map([[UNKNOWN_DEVICES, 0]]);
  /** The last step in which a timer has changed the value in front of several devices. */
  #timerStep = 0;
  /** The value of `#timerStep` when stake was last added. */
  #countedStep = 0;
  #debt: Debt | undefined;
  /** The last committed snapshot. */
  #last: Pick<Snapshot, 'step' | 'voters' | 'stake'> | undefined;

  /**
   * Returns the object for a ballot that starts at `head`. A host that loses its quorum starts a
   * new ballot on the same history, and must not forget who was already away.
   */
  forBallot(head: Snapshot): TimerStake {
    const last = this.#last;
    // The new ballot's first step follows the last committed one, or one that was in flight.
    if (!last || head.step <= last.step || head.step > last.step + 2) return new TimerStake();

    // Only this member may have seen the step in flight, so an idle pair would gain stake from it.
    this.#timerStep = Math.min(this.#timerStep, last.step);
    this.#noteDepartures([...last.voters.slice(-1), ...head.voters.slice(-1)], last.stake);
    return this;
  }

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
    const { step, voters, stake } = committed;
    this.#last = { step, voters, stake };
    this.#noteDepartures(voters, stake);
    if (this.#absent.size === 0 && !this.#debt) return 0;
    this.#noteReturns(committed);

    const isMissed = [...this.#absent.values()].some((seen) => seen < this.#timerStep);
    // Otherwise phones that keep dropping out would add up to more than an absent member's work.
    if (!isMissed || (this.#debt?.count ?? 0) >= MAX_COUNTS_WITHOUT_CALL) return 0;

    const debt: Debt = this.#debt ?? { devices: new Set(), count: 0, stake: 0 };
    this.#absent.delete(UNKNOWN_DEVICES);
    for (const [device, seen] of this.#absent) {
      if (seen >= this.#timerStep) continue;
      this.#absent.delete(device);
      debt.devices.add(device);
    }
    this.#debt = { ...debt, count: debt.count + 1, stake: stake + TIMER_STAKE };
    this.#countedStep = this.#timerStep;
    return TIMER_STAKE;
  }

  #noteReturns({ voters, stake }: Snapshot): void {
    const present = domainsOf(voters.slice(-1));
    // Otherwise an idle pair would gain stake whenever its host reloaded.
    if (present.size === 1) this.#absent.delete(UNKNOWN_DEVICES);
    for (const device of present) {
      this.#absent.delete(device);
      this.#debt?.devices.delete(device);
    }

    const debt = this.#debt;
    if (debt && (debt.devices.size === 0 || stake > debt.stake)) this.#debt = undefined;
  }

  #noteDepartures([current = {}, incoming]: readonly VoterSet[], stake: number): void {
    if (!incoming) return;

    for (const [instance, device] of Object.entries(current)) {
      const step = this.#seenSteps.get(instance);
      if (step === undefined || Object.hasOwn(incoming, instance)) continue;
      this.#seenSteps.delete(instance);

      // Devices that are cut off together are dropped one by one. Counting the same timers for
      // each of them would outweigh several of their calls.
      if (step < this.#countedStep) {
        this.#debt ??= { devices: new Set(), count: 1, stake };
        this.#debt.devices.add(device);
      } else if (this.#absent.size < MAX_ABSENT) {
        this.#absent.set(device, step);
      }
    }
  }
}

/** One more than the call of a lone device. */
const TIMER_STAKE = 2;
/** A member who has left permanently takes up one, which leaves another for a guest who sleeps. */
const MAX_COUNTS_WITHOUT_CALL = 2;
/** A room without timers never counts its absent devices, and would remember every visitor. */
const MAX_ABSENT = 64;
const UNKNOWN_DEVICES = '';
