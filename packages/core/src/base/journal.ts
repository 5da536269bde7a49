/**
 * A durable, append-only log of strings, in which `replicated()` stores one state.
 *
 * Each handle has a cursor, and returns every entry once. Callers run one operation at a time.
 * After a failure they close the handle and open a new one, which starts from the beginning.
 *
 * Operations reject with DoyenError `storage-failed`, `storage-corrupt` if an entry that was once
 * durable is damaged, or `outdated-version` if a newer release wrote the journal. A failed or
 * interrupted write takes effect completely or not at all. If the journal is deleted while a handle
 * is open, that handle fails.
 */
export interface Journal {
  /** Returns the entries after the cursor, oldest first, and moves the cursor past them. */
  read(): Promise<string[]>;

  /**
   * Appends an entry of up to 16 MiB, and resolves once it is durable.
   *
   * @returns The same as `read()`, so the last element is `entry`. Any others were not read yet, or
   * were written through another handle.
   */
  append(entry: string): Promise<string[]>;

  /**
   * Atomically replaces every entry up to the cursor with `snapshot`. A handle that had not read
   * all of those entries receives the snapshot instead. Has no effect if there are no such entries,
   * as when another handle has already compacted past the cursor.
   */
  compact(snapshot: string): Promise<void>;

  /**
   * Deletes the journal, even if it is damaged, and leaves nothing of it in storage. Has no effect
   * if there is none. Handles that have returned an entry fail from then on, including this one.
   */
  delete(): Promise<void>;

  /**
   * Like `delete()`, but keeps the damaged data under another name until the next `delete()`.
   *
   * @internal
   */
  setAside?(): Promise<void>;

  /** Releases the handle's resources. Idempotent. */
  close(): void;
}
