import { emit, isDue, wake } from '../../context.ts';
import { epochOf, observeEpoch, type View } from '../../members/view.ts';
import { clearIneligible, type Ineligibility, markIneligible } from '../eligibility.ts';

/**
 * Tracks which epoch the node's store holds. A node claims only a stored epoch, or it could crash
 * and then lead in the same epoch again (E4b).
 */
export class DurableEpoch {
  readonly #view: View;
  readonly #ineligibility: Ineligibility;
  /** `null` until the store has been read. Without a store, every epoch counts as stored. */
  #stored: number | null;
  /** The highest epoch that the driver was asked to store. */
  #requested = 0;
  /** When the pending write makes this node ineligible. */
  #overdueAt = Infinity;

  constructor(view: View, ineligibility: Ineligibility) {
    this.#view = view;
    this.#ineligibility = ineligibility;
    this.#stored = view.options.hasStore ? null : Infinity;
    if (this.#stored === null) markIneligible(view, ineligibility, 'storing');
  }

  /** Returns whether `epoch` is stored. If not, asks the driver to store it. */
  require(epoch: number): boolean {
    if (this.#stored === null) return false;
    if (epoch <= this.#stored) return true;
    if (epoch > this.#requested) {
      this.#requested = epoch;
      this.#overdueAt = Math.min(this.#overdueAt, this.#view.now + MAX_EPOCH_WRITE_MS);
      emit(this.#view, { type: 'epochdue', epoch });
      wake(this.#view, this.#overdueAt);
    }
    return false;
  }

  /** Takes the epoch that an earlier run has stored, and may have led in. */
  restore(epoch: number): void {
    observeEpoch(this.#view, epoch);
    this.stored(epoch);
  }

  stored(epoch: number): void {
    this.#stored = epoch;
    wake(this.#view);
    if (epoch < this.#requested) return;
    this.#overdueAt = Infinity;
    clearIneligible(this.#view, this.#ineligibility, 'storing');
  }

  /**
   * The others wait for the first candidate in line, so it must stand aside while it cannot claim
   * (E4c).
   */
  failed(): void {
    markIneligible(this.#view, this.#ineligibility, 'storing');
    wake(this.#view);
  }

  poll(): void {
    // Followers store the epoch too, because any of them may be the first to restart.
    this.require(epochOf(this.#view));
    if (isDue(this.#view, this.#overdueAt)) {
      markIneligible(this.#view, this.#ineligibility, 'storing');
    }
  }
}

/** A healthy disk takes milliseconds, and the cluster may have no leader in the meantime. */
const MAX_EPOCH_WRITE_MS = 1000;
