/** Counts the entries that follow a journal's last checkpoint, to decide when to write the next. */
export class JournalTail {
  #checkpointLength = 0;
  #length = 0;
  #entryCount = 0;

  /** Starts counting again, after a checkpoint of this length or in an empty journal. */
  restart(checkpointLength = 0): void {
    this.#checkpointLength = checkpointLength;
    this.#length = 0;
    this.#entryCount = 0;
  }

  add(entry: string): void {
    this.#length += entry.length;
    this.#entryCount += 1;
  }

  /** Whether replaying or compacting the journal can take a noticeable time. */
  get isJournalLarge(): boolean {
    return this.#checkpointLength + this.#length >= SMALL_JOURNAL_LENGTH;
  }

  /**
   * Waiting until the tail outgrows the checkpoint keeps write amplification low. However, even a
   * short entry can copy the state's longest array when it is replayed. A large state with
   * thousands of them would take minutes to open, so their number is limited too (R39).
   *
   * @param stateCount - How many states the checkpoint holds, each with entries of its own.
   */
  needsCompaction(stateCount = 1): boolean {
    if (this.#length >= Math.max(this.#checkpointLength, SMALL_JOURNAL_LENGTH)) return true;
    return this.isJournalLarge && this.#entryCount >= stateCount * MAX_TAIL_ENTRIES;
  }
}

export const SMALL_JOURNAL_LENGTH = 64 * 1024;
const MAX_TAIL_ENTRIES = 128;
