import type { Journal } from '../base/journal.ts';

/**
 * Persists one small record per key. A voter waits for `write()` to resolve before replying to
 * other nodes, as Raft requires for its persistent state (Raft paper, Figure 2).
 *
 * Records must be 1 byte to 64 KiB, and keys 1 to 1024 characters. Other values reject with a
 * `TypeError` or `RangeError`. Bytes are copied on both read and write.
 */
export interface Store {
  /**
   * Returns the last record written to `key`, or `null` if there is none.
   *
   * @throws DoyenError `storage-failed` if the read fails, `storage-corrupt` if the stored value
   * is not a valid record, or `outdated-version` if a newer release wrote it.
   */
  read(key: string): Promise<Uint8Array | null>;

  /**
   * Atomically replaces `previous` with `next` (compare-and-swap). Resolves once the write is
   * durable.
   *
   * @throws DoyenError `storage-conflict` if the stored record is not `previous`, which means that
   * two nodes share it. Nothing is changed.
   * @throws DoyenError `storage-failed` if the write fails. Either record may then be stored. Doyen
   * repeats the write, so `next` may equal `previous`, and must be made durable even then.
   */
  write(key: string, next: Uint8Array, previous: Uint8Array | null): Promise<void>;

  /**
   * Opens the journal named `key`. Only `replicated()` needs it, and every built-in store has it.
   */
  journal?(key: string): Journal;
}
