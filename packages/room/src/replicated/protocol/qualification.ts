import { type DoyenError, SERVER_ID } from '../base.ts';
import { type Definition, outdatedError } from './definition.ts';
import { type Saved, type Snapshot, versionOfCopy } from './snapshot.ts';
import { hasVoter } from './voters.ts';

/**
 * Why a member cannot coordinate. While there is a reason, the member leads no ballot and
 * advertises no version, or the others would keep choosing a coordinator that cannot run their
 * calls.
 */
export class Qualification {
  /** The journal is damaged, or a newer release wrote it. Nothing clears this. */
  storageError: DoyenError | null = null;
  /** The code cannot run the state. New code or a usable snapshot clears this. */
  versionError: DoyenError | null = null;
  /** Set while only newer code can run the device's strongest copy, and no state is shown. */
  #newerCopy: { readonly stake: number; readonly error: DoyenError } | null = null;

  /**
   * Holds the member back if a copy from newer code has more work than any that it can run (R21a).
   * After a rolled-back deploy, it would otherwise host an empty room, and sell a seat again.
   */
  compareCopies(copies: readonly Saved[], definition: Definition): void {
    const isNewer = (copy: Saved) => versionOfCopy(copy) > definition.version;
    const newer = copies.filter(isNewer);
    const stake = highestStake(newer);
    if (stake <= highestStake(copies.filter((copy) => !isNewer(copy)))) {
      this.#newerCopy = null;
    } else if (stake !== this.#newerCopy?.stake) {
      const error = outdatedError(definition, Math.max(...newer.map(versionOfCopy)));
      this.#newerCopy = { stake, error };
    }
  }

  requalify(): void {
    this.versionError = this.#newerCopy = null;
  }

  get error(): DoyenError | null {
    return this.storageError ?? this.versionError ?? this.#newerCopy?.error ?? null;
  }

  get isHeldBack(): boolean {
    return this.#newerCopy !== null;
  }

  /**
   * Whether a snapshot has less work than the copy that holds this member back. A server's state
   * is final, or restoring a backup would lock out every device that is ahead of it. A state that
   * newer code hosts has not been rolled back.
   */
  lacksWork(snapshot: Snapshot, { version }: Definition): boolean {
    if (snapshot.version > version || hasVoter(snapshot.voters, SERVER_ID)) return false;
    return snapshot.stake < (this.#newerCopy?.stake ?? 0);
  }
}

const highestStake = (copies: readonly Saved[]): number =>
  Math.max(0, ...copies.map(({ snapshot }) => snapshot.stake));
